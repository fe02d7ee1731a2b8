package io.holdfast.client.internal.caller;

import io.holdfast.client.internal.participant.BranchScope;
import io.holdfast.client.internal.propagation.Scope;
import java.util.Objects;

/** Existing code often has a fallback for any exception, which would turn a refusal into a wrong result. */
public final class Refusals {

    private Refusals() {
    }

    /** Fails the operation, body or deciding transaction of this thread even if that catches the refusal. */
    public static <E extends RuntimeException> E lasting(E refusal) {
        Scope scope = Scope.current();
        OpenTransaction committing = CommitDecision.committingHere();
        if (scope instanceof BranchScope branch) {
            branch.checkAtEnd(() -> {
                throw refusal;
            });
        } else if (scope instanceof BodyScope body) {
            body.transaction().abort(refusal);
        } else if (committing != null) {
            Objects.requireNonNull(committing.deciding()).veto(refusal);
        }
        return refusal;
    }
}
