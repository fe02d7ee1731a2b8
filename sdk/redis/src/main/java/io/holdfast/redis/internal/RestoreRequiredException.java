package io.holdfast.redis.internal;

import org.jspecify.annotations.Nullable;

/** Redis may lack something that the log has. The step is repeated after Redis has been restored. */
final class RestoreRequiredException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final @Nullable String replicationId;

    /** A key is missing. */
    RestoreRequiredException() {
        super("Redis has lost a key that is in the log");
        replicationId = null;
    }

    /** A server has responded that has not been restored since it became the primary. */
    RestoreRequiredException(String replicationId) {
        super("Redis has restarted or failed over");
        this.replicationId = replicationId;
    }

    @Nullable
    String replicationId() {
        return replicationId;
    }
}
