package io.holdfast.examples.journal;

import io.holdfast.examples.participant.OrderTicket;
import org.jspecify.annotations.Nullable;

/**
 * One line of the client's journal. Each request has a line when it was placed, one when the client saw an outcome, and, if that was
 * {@link OrderStatus#UNKNOWN}, another one when the client had found out the outcome.
 *
 * @param event     what happened
 * @param requestId the client's own id of the request
 * @param status      the outcome that the client knows now; {@link OrderStatus#UNKNOWN} when just placed
 * @param reason    why it was rejected or is unknown, else empty
 * @param asked     the order and its price when just placed; else null
 * @param atMillis  wall-clock time in milliseconds since the epoch, for people
 */
public record JournalLine(Event event, String requestId, OrderStatus status, String reason,
        @Nullable OrderTicket asked, long atMillis) {
    /** The event of a line. */
    public enum Event {
        /** The request is about to be sent. */
        PLACED,
        /** The client saw an outcome. */
        RESPONDED,
        /** The client found out the outcome by a query. */
        RESOLVED
    }
}
