package io.holdfast.embedded;

import io.holdfast.core.Command;
import io.holdfast.core.Payload;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.engine.operations.Bounds;
import io.holdfast.engine.operations.NewBranch;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies a server's default request size limit, which a server enforces in its transport. The size is an upper estimate of the gRPC
 * message, so a request that passes here also fits there.
 */
final class RequestSize {

    /** Covers the fields that are not counted, at their limits: gid, labels, reason and numbers. */
    private static final int FIXED_BYTES = 16 << 10;
    /** Covers the tag and length of a field, and of the message that contains it. */
    private static final int FIELD_BYTES = 8;

    private RequestSize() {
    }

    static void check(List<NewBranch> branches, List<Command.Tried> tried) {
        long bytes = 0;
        for (NewBranch branch : branches) {
            bytes += size(branch.branchId()) + size(branch.forwardUrl()) + size(branch.backwardUrl())
                    + size(branch.payload()) + size(branch.after());
        }
        for (Command.Tried one : tried) {
            bytes += size(one.branchId()) + size(one.result());
        }
        check(bytes);
    }

    static void checkTrys(List<Command.TryResult> results, List<String> givenUp) {
        check(size(givenUp) + results.stream()
                .mapToLong(result -> size(result.branchId()) + size(result.payload())).sum());
    }

    static void check(long bytes) {
        if (FIXED_BYTES + bytes > Bounds.DEFAULT_MAX_REQUEST_BYTES) {
            throw ApiProblem.requestTooLarge(Bounds.DEFAULT_MAX_REQUEST_BYTES);
        }
    }

    private static long size(List<String> texts) {
        return texts.stream().mapToLong(text -> size(text)).sum();
    }

    private static long size(String text) {
        return (long) FIELD_BYTES + text.getBytes(StandardCharsets.UTF_8).length;
    }

    private static long size(@Nullable Payload payload) {
        return payload == null ? 0 : (long) FIELD_BYTES + payload.sizeBytes();
    }
}
