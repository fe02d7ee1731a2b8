package io.holdfast.client;

/**
 * How a transaction has ended, as an {@link OutcomeListener} is told.
 *
 * @param key    the business key that was given to {@link Calls#onOutcome}
 * @param code   the code of the rejection that has cancelled the transaction; empty for none
 * @param reason why it was cancelled, for people; empty if it was confirmed
 */
public record OutcomeEvent(String gid, String key, Status status, String code, String reason) {

    /** The ways in which a transaction ends. */
    public enum Status {
        CONFIRMED,
        /** Cancelled by a rejection, a failure, its caller or an operator. */
        CANCELLED,
        /** Cancelled by its deadline. */
        EXPIRED
    }

    public boolean isConfirmed() {
        return status == Status.CONFIRMED;
    }
}
