package io.holdfast.examples.dtm;

/** The coordinator's answer to a request that changes something. */
public sealed interface CoordinatorAnswer {
    /** The change is done and durable. */
    record Done() implements CoordinatorAnswer {}

    /**
     * The state of the transaction does not allow the change; repeating the request does not help.
     *
     * @param message the coordinator's message
     */
    record Refused(String message) implements CoordinatorAnswer {}

    /**
     * No usable answer: the outcome is unknown. Repeating the request with the same id is safe.
     *
     * @param cause the reason
     */
    record Unknown(String cause) implements CoordinatorAnswer {}
}
