package io.holdfast.ingress.view;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.holdfast.admin.json.OmitEmpty;
import io.holdfast.api.Decision;
import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.api.TransactionKind;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import io.holdfast.engine.operations.Decisions;
import org.jspecify.annotations.Nullable;

/** The identity and state of a transaction. Every other view of a transaction includes it. */
public record StatusView(String gid, @OmitEmpty String businessKey, Mode mode, TransactionKind kind, State state,
        @Nullable Decision decision, @OmitEmpty String reason, @OmitEmpty boolean prepared, boolean finished) {

    /** The response to a command. */
    public record AfterCommand(@JsonUnwrapped StatusView status, boolean changed) {}

    public static StatusView of(Transaction transaction) {
        return new StatusView(transaction.gid(), transaction.terms().attributes().businessKey(), transaction.mode(),
                transaction.kind(), transaction.state(), Decisions.of(transaction), transaction.reason(),
                transaction.isPrepared(), transaction.state().isFinished());
    }

    public static AfterCommand after(Reply.Done done) {
        return new AfterCommand(of(done.transaction()), done.changed());
    }
}
