package io.holdfast.examples.gateway;

/** The result of a Try. */
sealed interface TryAnswer {
    /** The hold exists. */
    record Held() implements TryAnswer {}

    /**
     * There is no hold, and there will never be one.
     *
     * @param reason the participant's code
     */
    record Rejected(String reason) implements TryAnswer {}

    /** No usable answer to any attempt. */
    record Unknown() implements TryAnswer {}
}
