package io.holdfast.core;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Mode;
import io.holdfast.api.TransactionKind;
import org.jspecify.annotations.Nullable;

/** Decides whether a command applies to a transaction of a kind. Two clients that use the same gid must not act for each other. */
public final class KindCheck {

    private KindCheck() {
    }

    /** The refusal of a command that is meant for another kind; null if the command applies. */
    public static @Nullable Reply refusal(Command.OfKind command, Transaction transaction) {
        KindTerms terms = transaction.terms().kindTerms();
        boolean isOwned = terms instanceof KindTerms.Owned;
        boolean applies = switch (command) {
            case Command.Conclude conclude -> terms instanceof KindTerms.Managed;
            case Command.Recover recover -> terms instanceof KindTerms.StateMachine;
            case Command.OfResources other -> terms instanceof KindTerms.OfResources;
            case Command.OfKind other when terms instanceof KindTerms.Managed -> false;
            case Command.OfWorkflow ofWorkflow -> transaction.mode() == Mode.SAGA;
            case Command.Register register -> !isOwned && isExpected(register.kind(), terms);
            case Command.Decide decide -> !isOwned && isExpected(decide.kind(), terms);
            case Command.Bind bind -> !isOwned;
            case Command.Prepare prepare -> terms.kind() == TransactionKind.TCC;
            case Command.Resolve resolve -> isOwned && resolve.kind() == terms.kind();
            case Command.RecordStep record -> terms instanceof KindTerms.Workflow;
        };
        if (command instanceof Command.Resolve resolve && resolve.kind() == TransactionKind.TCC
                && terms.equals(KindTerms.TCC)) {
            return Reply.refused(ErrorCode.MODE_CONFLICT,
                    "transaction " + transaction.gid() + " was not prepared: send a decision instead", transaction);
        }
        return applies ? null : conflict(transaction);
    }

    private static boolean isExpected(@Nullable TransactionKind expected, KindTerms terms) {
        return expected == null || expected == terms.kind();
    }

    static Reply conflict(Transaction transaction) {
        return Reply.refused(ErrorCode.MODE_CONFLICT,
                "gid " + transaction.gid() + " belongs to a transaction of kind " + transaction.kind().wireName()
                        + (transaction.terms().kindTerms() instanceof KindTerms.Owned
                                ? ", which only the client that prepared it can change or decide"
                                : transaction.terms().kindTerms() instanceof KindTerms.Managed
                                        ? ", which only a client of its own protocol can change or decide"
                                        : ""),
                transaction);
    }
}
