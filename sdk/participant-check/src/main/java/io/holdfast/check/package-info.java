/**
 * Conformance tests for participants. {@link io.holdfast.check.ParticipantCheck} delivers calls in every legal order, including duplicate,
 * late, lost and concurrent calls. Used by the {@code check-participant} command and the test library.
 */
@NullMarked
package io.holdfast.check;

import org.jspecify.annotations.NullMarked;
