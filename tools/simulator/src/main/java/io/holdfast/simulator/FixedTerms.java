package io.holdfast.simulator;

import io.holdfast.api.State;
import io.holdfast.core.Attributes;
import io.holdfast.core.Callback;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Transaction;
import io.holdfast.core.TransactionSpec;
import java.util.List;

/** Checks that the terms of a transaction do not change (guarantee G8). */
final class FixedTerms {

    private FixedTerms() {
    }

    /**
     * A prepare replaces the deadline with a callback, and the owner's decision adds its values. The kind terms of a transaction with resources
     * contain its lock requests or its direction. No other change is allowed.
     */
    static void check(Transaction before, Transaction after) {
        if (before.hasResources()) {
            Violation.unless(fixedPart(before.terms()).equals(fixedPart(after.terms()))
                    && before.terms().deadlineAtMillis() == after.terms().deadlineAtMillis(),
                    "G8 the terms of %s have changed", after.gid());
            return;
        }
        Callback callback = before.callback();
        boolean ownerHasActed = before.state() == State.TRYING && after.callback() != null
                && (callback == null || callback.equals(after.callback()) && (after.state() != State.TRYING
                        || after.terms().kindTerms().equals(new KindTerms.Workflow(callback, "", true))));
        Violation.unless(
                ownerHasActed
                        ? fixedPart(before.terms()).equals(fixedPart(after.terms()))
                        : before.terms().equals(after.terms()),
                "G8 the terms of %s have changed", after.gid());
    }

    private static List<Object> fixedPart(TransactionSpec terms) {
        Attributes attributes = terms.attributes();
        return List.of(terms.mode(), terms.kindTerms().kind(), terms.createdSequence(), terms.createdWallMillis(),
                terms.deadlineMillis(), terms.policy(), terms.order(), terms.callHeaders(), attributes.wire(),
                attributes.businessKey(), attributes.customData(), attributes.labels());
    }
}
