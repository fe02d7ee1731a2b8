/** The command {@code check-participant}. */
@NullMarked
package io.holdfast.cli.check;

import org.jspecify.annotations.NullMarked;
