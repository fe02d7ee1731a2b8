package io.holdfast.engine.dispatch;

import io.holdfast.api.Operation;
import io.holdfast.api.TransactionKind;
import io.holdfast.core.Command;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Payload;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Participants.Result;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The request of a callback to the owner of a prepared transaction, and the meaning of its response. */
final class Callbacks {

    /** Sent in place of a branch id to dtm's clients. */
    private static final String DTM_BRANCH_ID = "00";
    /** The branch id of the marker that the owner of a TCC writes in its database transaction. */
    private static final String MARKER_BRANCH_ID = "commit";

    private Callbacks() {
    }

    static String branchId(Transaction prepared) {
        return prepared.kind() == TransactionKind.TCC ? MARKER_BRANCH_ID : DTM_BRANCH_ID;
    }

    /** The commit check of a TCC arrives like that of a Java message, which is the first action of a Saga. */
    static Operation operation(Transaction prepared) {
        return prepared.kind() == TransactionKind.TCC ? Operation.ACTION : Operation.TRY;
    }

    private static String cancelReason(Transaction prepared) {
        if (prepared.kind() == TransactionKind.SAGA) {
            return "its state machine has failed or was compensated";
        }
        return prepared.kind() == TransactionKind.TCC
                ? "the caller's database transaction was rolled back"
                : "its sender has not committed it";
    }

    /** A workflow is resumed with its custom data, which identifies the function and its input. */
    static Payload body(Transaction prepared) {
        return prepared.kind() == TransactionKind.WORKFLOW
                ? Payload.of(prepared.terms().attributes().customData().getBytes(StandardCharsets.UTF_8))
                : Payload.EMPTY;
    }

    /** The decision that a response reports; null for none. A workflow reports its own decision, together with its result. */
    static Command.@Nullable Resolve decision(Transaction prepared, Result response) {
        if (prepared.kind() == TransactionKind.WORKFLOW) {
            return null;
        }
        if (response instanceof Result.Success) {
            return Command.Resolve.confirm(prepared.gid(), prepared.kind(), Command.CallChanges.NONE,
                    prepared.terms().kindTerms() instanceof KindTerms.Message message ? message.delayMillis() : 0);
        }
        return response instanceof Result.Failure
                ? Command.Resolve.cancel(prepared.gid(), prepared.kind(), cancelReason(prepared))
                : null;
    }
}
