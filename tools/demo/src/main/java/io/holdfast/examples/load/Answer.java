package io.holdfast.examples.load;

import io.holdfast.examples.journal.OrderStatus;

/** The answer of the gateway, or its absence. */
sealed interface Answer {
    /**
     * The final outcome.
     *
     * @param status   {@link OrderStatus#CONFIRMED} or {@link OrderStatus#REJECTED}
     * @param reason why it was rejected, else empty
     */
    record Known(OrderStatus status, String reason) implements Answer {}

    /**
     * This request was not carried out: the gateway is at capacity, or could not be reached.
     *
     * @param reason which of the two
     */
    record NotTaken(String reason) implements Answer {}

    /** Neither the gateway nor the coordinator knows the request. */
    record Missing() implements Answer {}

    /**
     * The outcome is unknown, and the request may still take effect.
     *
     * @param reason the cause
     */
    record Unknown(String reason) implements Answer {}
}
