package io.holdfast.api;

import java.util.Locale;

/** The reason why the coordinator rejected a request. The names are stable; see {@code docs/reference/errors.md}. */
public enum ErrorCode {
    /** A field is missing, malformed or out of its range. */
    INVALID(400),
    /** A participant's address is not on the coordinator's allow-list. */
    ADDRESS_NOT_ALLOWED(400),
    /** The mode is unknown or not supported by this server. */
    UNKNOWN_MODE(400),
    /** The request has no valid token. */
    UNAUTHENTICATED(401),
    /** The request came from a web page of another origin, or named a foreign host. */
    FORBIDDEN(403),
    /** The transaction does not exist, or was deleted after its retention period. */
    NOT_FOUND(404),
    /** The state of the transaction does not allow the request. */
    WRONG_STATE(409),
    /** The transaction already has the opposite decision. */
    DECISION_CONFLICT(409),
    /** The gid is in use by a transaction of another mode. */
    MODE_CONFLICT(409),
    /** The gid is in use by a transaction with another business key. */
    BUSINESS_KEY_CONFLICT(409),
    /** The branch is already registered with different content. */
    BRANCH_CONFLICT(409),
    /** The workflow no longer waits for the signal, which was not delivered. */
    TOO_LATE(409),
    /** The request size, a payload size or the number of branches exceeds its limit. */
    TOO_LARGE(413),
    /** The limit on unfinished transactions, live bytes or log space is reached. Retry later. */
    OVERLOADED(429),
    /** The coordinator, or a node of its cluster, runs a release that does not support the request. */
    UNSUPPORTED(501),
    /** The server is stopping. */
    DRAINING(503),
    /** The cluster has no leader, or this node does not know it. The request had no effect. */
    NO_LEADER(503),
    /** The outcome is unknown: retry with the same id. */
    UNKNOWN_OUTCOME(504);

    private final int httpStatus;
    private final String wireName = name().toLowerCase(Locale.ROOT);

    ErrorCode(int httpStatus) {
        this.httpStatus = httpStatus;
    }

    /** Returns the HTTP status of this error in the native API. */
    public int httpStatus() {
        return httpStatus;
    }

    /** The value of {@code code} in an error body, for example {@code wrong_state}. */
    public String wireName() {
        return wireName;
    }
}
