package io.holdfast.admission.flow;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.api.internal.HeldMarker;
import io.holdfast.api.internal.MessageLabels;
import io.holdfast.core.Attributes;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.runtime.call.ParentGid;
import java.util.concurrent.CompletableFuture;

/**
 * Recognizes the work of after-commit listeners. Flow rules must admit it: a rejection would be lost in a log, and reporting it to
 * the caller would make retries repeat the committed transaction.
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

    /** Whether a transaction is that of a listener, or is nested in one. */
    CompletableFuture<Boolean> includes(Attributes open) {
        return includes(open, MAX_DEPTH);
    }

    /** A held TCC counts too, because a listener may resume it and cannot add a label. */
    CompletableFuture<Boolean> includes(Transaction open) {
        return includes(open, MAX_DEPTH);
    }

    private CompletableFuture<Boolean> includes(Transaction open, int depth) {
        return open.branch(HeldMarker.BRANCH_ID) != null
                ? completedFuture(true)
                : includes(open.terms().attributes(), depth);
    }

    private CompletableFuture<Boolean> includes(Attributes open, int depth) {
        return isMarked(open) ? completedFuture(true) : isUndecidedPart(ParentGid.of(open), depth);
    }

    /** The coordinator retries the calls of decided transactions, so a rejection only delays these. */
    private CompletableFuture<Boolean> isUndecidedPart(String gid, int depth) {
        return gid.isEmpty() || depth == 0
                ? completedFuture(false)
                : coordinator.peek(gid).thenCompose(found -> found != null && found.state().isUndecided()
                        ? includes(found, depth - 1)
                        : completedFuture(false));
    }

}
