/** The journal as evidence. */
@NullMarked
package io.holdfast.move.data;

import org.jspecify.annotations.NullMarked;
