/**
 * Checks of a participant: {@link io.holdfast.check.ParticipantCheck} delivers calls in every legal order, repeated, late, lost and at once.
 * For the command {@code check-participant} and for the test kit.
 */
@NullMarked
package io.holdfast.check;

import org.jspecify.annotations.NullMarked;
