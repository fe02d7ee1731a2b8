package io.holdfast.seata.codec;

/** Why a request has failed. */
public enum ExceptionCode {
    BEGIN_FAILED(1),
    LOCK_CONFLICT(2),
    REGISTER_FAILED(6),
    REPORT_FAILED(7),
    LOCK_QUERY_FAILED(8),
    UNKNOWN_TRANSACTION(10),
    NOT_ACTIVE(11),
    TOO_LARGE(15),
    /** Stops the lock retries of a client from 1.5 to 1.8. */
    LOCK_CONFLICT_FAIL_FAST_1(19),
    /** The same since 2.0, which inserted another code before it. */
    LOCK_CONFLICT_FAIL_FAST_2(20);

    final int code;

    ExceptionCode(int code) {
        this.code = code;
    }
}
