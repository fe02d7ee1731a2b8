/** Compares the journal with what the engines say. */
@NullMarked
package io.holdfast.move.check;

import org.jspecify.annotations.NullMarked;
