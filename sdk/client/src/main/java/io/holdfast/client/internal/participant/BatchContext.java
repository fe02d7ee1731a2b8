package io.holdfast.client.internal.participant;

import io.holdfast.client.TransactionContext;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The context of a method that serves several calls at once. Asking for the identity of one call ends the batch. */
record BatchContext(BranchScope scope) implements TransactionContext {

    @Override
    public String gid() {
        throw scope.endBatch("reads its gid");
    }

    @Override
    public String branch() {
        throw scope.endBatch("reads its branch id");
    }

    @Override
    public String key() {
        throw scope.endBatch("reads its key");
    }

    @Override
    public @Nullable String tenant() {
        return scope.tenant();
    }

    @Override
    public Duration remaining() {
        return scope.remaining();
    }

    @Override
    public Map<String, String> headers() {
        return scope.headers();
    }
}
