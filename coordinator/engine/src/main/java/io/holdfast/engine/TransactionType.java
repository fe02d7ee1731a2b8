package io.holdfast.engine;

import io.holdfast.api.TransactionKind;
import io.holdfast.core.Branch;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Resource;
import io.holdfast.core.ResourceType;
import io.holdfast.core.Transaction;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/**
 * The name under which users know a transaction. It differs from the {@link TransactionKind} for Seata's clients, which choose a type
 * for each branch, and only after the begin.
 */
public enum TransactionType {
    AT, TCC, XA, SAGA, MESSAGE, WORKFLOW;

    /** Empty for an incident, and for a Seata transaction without a branch, unless it is a state machine. */
    public static Set<TransactionType> of(Transaction transaction) {
        KindTerms terms = transaction.terms().kindTerms();
        Set<TransactionType> types = EnumSet.noneOf(TransactionType.class);
        if (!(terms instanceof KindTerms.Managed)) {
            types.add(of(terms.kind()));
        }
        for (Branch branch : transaction.branches()) {
            Resource resource = branch.resource();
            if (resource != null && !branch.isRefused() && !terms.isIncident()) {
                types.add(of(resource.type()));
            }
        }
        return types;
    }

    private static TransactionType of(TransactionKind kind) {
        return switch (kind) {
            case TCC -> TCC;
            case XA -> XA;
            case SAGA -> SAGA;
            case MESSAGE -> MESSAGE;
            case WORKFLOW -> WORKFLOW;
        };
    }

    private static TransactionType of(ResourceType type) {
        return switch (type) {
            case AT -> AT;
            case TCC -> TCC;
            case XA -> XA;
            case SAGA -> SAGA;
        };
    }

    public String wireName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
