/** A participant with mistakes on purpose, for the tests of every entrance. */
@NullMarked
package io.holdfast.check.testing;

import org.jspecify.annotations.NullMarked;
