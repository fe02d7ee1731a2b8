package io.holdfast.seata.codec;

/** The status of a transaction, in the order of the codes. Later codes exist, but earlier clients fail on them. */
public enum GlobalStatus {
    UNKNOWN,
    BEGIN,
    COMMITTING,
    COMMIT_RETRYING,
    ROLLBACKING,
    ROLLBACK_RETRYING,
    TIMEOUT_ROLLBACKING,
    TIMEOUT_ROLLBACK_RETRYING,
    ASYNC_COMMITTING,
    COMMITTED,
    COMMIT_FAILED,
    ROLLBACKED,
    ROLLBACK_FAILED,
    TIMEOUT_ROLLBACKED,
    TIMEOUT_ROLLBACK_FAILED,
    FINISHED
}
