/** Formats the responses of a server for a terminal. */
@NullMarked
package io.holdfast.cli.output;

import org.jspecify.annotations.NullMarked;
