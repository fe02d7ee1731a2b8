/** Interprets dtm's transactions. */
@NullMarked
package io.holdfast.move.dtm;

import org.jspecify.annotations.NullMarked;
