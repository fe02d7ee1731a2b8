package io.holdfast.server.flow;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.api.internal.MessageLabels;
import io.holdfast.core.Attributes;
import io.holdfast.engine.Coordinator;
import io.holdfast.server.participant.ParentGid;
import java.util.concurrent.CompletableFuture;

/**
 * Recognizes the work of after-commit listeners. Only the rejection of a listener's own begin reaches the caller of the committed
 * transaction, and a branch has no caller at all, so flow rules must admit everything else.
 */
final class AfterCommitWork {

    /** Callers choose the parents, so they may form a cycle. */
    private static final int MAX_DEPTH = 16;

    private final Coordinator coordinator;

    AfterCommitWork(Coordinator coordinator) {
        this.coordinator = coordinator;
    }

    static boolean isMarked(Attributes attributes) {
        return Boolean.parseBoolean(attributes.label(MessageLabels.AFTER_COMMIT));
    }

    /** Whether a begin comes from the listener of a branch, or is needed to decide the transaction of a listener. */
    CompletableFuture<Boolean> continuesAdmittedWork(Attributes begin) {
        String parent = ParentGid.of(begin);
        return isMarked(begin) && !parent.isEmpty()
                ? coordinator.find(parent).thenApply(view -> view != null)
                : isUndecidedPart(parent, MAX_DEPTH);
    }

    /** Whether an open transaction is that of a listener, or is nested in one. */
    CompletableFuture<Boolean> includes(Attributes open) {
        return includes(open, MAX_DEPTH);
    }

    private CompletableFuture<Boolean> includes(Attributes open, int depth) {
        return isMarked(open) ? completedFuture(true) : isUndecidedPart(ParentGid.of(open), depth);
    }

    /** The coordinator retries the calls of decided transactions, so a rejection only delays these. */
    private CompletableFuture<Boolean> isUndecidedPart(String gid, int depth) {
        return gid.isEmpty() || depth == 0
                ? completedFuture(false)
                : coordinator.peek(gid).thenCompose(found -> found != null && found.state().isUndecided()
                        ? includes(found.terms().attributes(), depth - 1)
                        : completedFuture(false));
    }

}
