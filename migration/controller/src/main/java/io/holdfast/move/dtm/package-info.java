/** A typed client for the part of dtm's HTTP protocol that a migration uses. */
@NullMarked
package io.holdfast.move.dtm;

import org.jspecify.annotations.NullMarked;
