package io.holdfast.examples.rest;

import org.jspecify.annotations.Nullable;

/** The coordinator's answer about one transaction. */
public sealed interface Reply {
    /**
     * The present, durable state.
     *
     * @param state      the coordinator's name for it, for example {@code CONFIRMING}
     * @param reason     why it was cancelled or compensated, or empty
     * @param isFinished whether no more calls are owed
     */
    record State(String state, String reason, boolean isFinished) implements Reply {
        /** Whether the order is confirmed, permanently. */
        public boolean isConfirmed() {
            return state.equals("CONFIRMING") || state.equals("CONFIRMED");
        }

        /** Whether there is no order, and never will be. */
        public boolean isCancelled() {
            return state.equals("CANCELLING") || state.equals("COMPENSATING") || state.equals("CANCELLED");
        }
    }

    /** The coordinator does not know the transaction. */
    record Missing() implements Reply {}

    /**
     * The request was refused, and repeating it does not help.
     *
     * @param code    the coordinator's error code
     * @param message its message
     * @param state   the state that caused the refusal, if there is one
     */
    record Refused(String code, String message, @Nullable State state) implements Reply {}

    /**
     * No usable answer: the outcome is unknown. Repeating the request with the same id is safe.
     *
     * @param cause the reason
     */
    record Unknown(String cause) implements Reply {}
}
