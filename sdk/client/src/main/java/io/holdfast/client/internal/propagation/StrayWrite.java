package io.holdfast.client.internal.propagation;

import io.holdfast.client.internal.caller.BodyScope;
import io.holdfast.client.internal.caller.Capture;
import io.holdfast.client.internal.caller.OpenTransaction;
import io.holdfast.client.internal.participant.BranchScope;
import io.holdfast.client.internal.participant.CallerCommit;
import org.jspecify.annotations.Nullable;

/** A database write that would remain although its transaction is cancelled. */
public enum StrayWrite {
    /** Of a body or of a task that it waits for, outside a branch. */
    IN_BODY("in a global transaction, outside a branch: the write would persist if the transaction is cancelled."
            + " Move it into a branch, or use TransactionContext.independently if this is intended. The method that begins the"
            + " global transaction can also write in its own database transaction, if it is @Transactional"),
    /** Of a task on a thread that does not carry the transaction, for which a body or one of its Trys waits. */
    IN_TASK("in a task or parallel stream that a global transaction waits for: the write would persist if the"
            + " transaction is cancelled. Write on the thread of a branch, or use"
            + " TransactionContext.independently if this is intended"),
    /** Of a task for which a branch waits. */
    BESIDE_BRANCH("on a different thread from its branch, outside the transaction of the fence: the write would"
            + " persist if the operation fails. Write on the thread of the branch or, if this is"
            + " intended, set holdfast.branches.NAME.fence explicitly (for a workflow, set"
            + " holdfast.checks=P03)"),
    /** Of a task whose Try was rolled back with its caller. */
    AFTER_ROLLBACK("in a task of a Try whose caller has not committed: no Cancel would revert the write. If it"
            + " should persist, set holdfast.branches.NAME.fence explicitly"),
    /** Of a method reference that a plan calls to find out which branch it names. */
    IN_REFERENCE("in a lambda passed to a transaction builder, or in a method reference that does not refer to a"
            + " branch. Move the write into a branch, and take the reference from the injected"
            + " contract or from holdfast.branch(...), not from this");

    private final String explanation;

    StrayWrite(String explanation) {
        this.explanation = explanation;
    }

    /** Whether {@link #ofCurrentThread} may find one. Cheap. */
    public static boolean isPossible() {
        Scope scope = Scope.current();
        return scope instanceof BodyScope || scope instanceof BranchScope branch && branch.isBesideTransaction()
                || missingCommit() != null || Capture.isRunning() || Strays.isPossible();
    }

    /** What a write on this thread would be; null if it is allowed. A task waits briefly, because a caller that does not wait for it ends soon. */
    public static @Nullable StrayWrite ofCurrentThread() {
        Scope scope = Scope.current();
        if (Capture.isRunning()) {
            return IN_REFERENCE;
        }
        if (scope instanceof BranchScope branch && branch.isBesideTransaction() && !branch.awaitEnd()) {
            return BESIDE_BRANCH;
        }
        CallerCommit commit = missingCommit();
        if (commit != null) {
            return commit.await() ? null : AFTER_ROLLBACK;
        }
        if (scope == null) {
            return Strays.isPossible() && Strays.origin() != null ? IN_TASK : null;
        }
        return scope instanceof BodyScope body && !body.awaitIndependence() ? IN_BODY : null;
    }

    private static @Nullable CallerCommit missingCommit() {
        return Scope.bound() instanceof BranchScope branch ? branch.missingCommit() : null;
    }

    /** The exception that refuses the write. A body that catches it is cancelled all the same, because the write is missing. */
    public IllegalStateException refusal(String message) {
        IllegalStateException refusal = new IllegalStateException(message);
        if (this == IN_BODY && Scope.current() instanceof BodyScope body) {
            body.transaction().abort(refusal);
        }
        abortOrigin(refusal);
        return refusal;
    }

    /** Throws the {@link #refusal}, unless the caller of this request has committed without waiting for it. The write is then independent. */
    public void refuse(String message) {
        IllegalStateException refusal = new IllegalStateException(message);
        abortOrigin(refusal);
        if (this != IN_BODY || !(Scope.current() instanceof BodyScope body) || body.transaction().tryAbort(refusal)) {
            throw refusal;
        }
    }

    /** The code that waits for a task may have a fallback for its failure. */
    private void abortOrigin(IllegalStateException refusal) {
        OpenTransaction origin = this == IN_TASK ? Strays.origin() : null;
        if (origin != null) {
            origin.abort(refusal);
        }
    }

    /** Continues a sentence such as "a statement writes". */
    public String explanation() {
        return explanation;
    }
}
