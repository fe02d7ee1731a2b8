/** The operator's tool for a migration: {@code holdfast migrate}. */
@NullMarked
package io.holdfast.move;

import org.jspecify.annotations.NullMarked;
