package io.holdfast.engine.dispatch;

import io.holdfast.api.Operation;
import io.holdfast.core.Command;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Participants.Result;
import io.holdfast.engine.StorageException;
import java.util.concurrent.CompletableFuture;

/** What the dispatcher needs from the engine. */
public interface Outbox {

    /** Logs an answer or a diagnosis. Never refused: calls in flight are bounded. */
    void propose(Command command);

    /** As {@link #propose}, for a response that nothing waits for. It may share a later write. */
    default void proposeSoon(Command command) {
        propose(command);
    }

    /** Submits a command as a client would. */
    CompletableFuture<Reply> submit(Command command);

    /** Logs the decision that a callback has returned. */
    void resolve(Transaction prepared, Command.Resolve decision);

    /** The version of the rules by which entries are applied. */
    int activeVersion();

    /** The current logical time. */
    long logicalNowMillis();

    /** Called on any thread when a call has ended. Must invoke {@link Dispatcher#ended} on the agent's thread. */
    void ended(Object ticket, Result result);

    /**
     * The payload to send: the Try result for a Confirm that has one, else the payload of the branch.
     *
     * @throws StorageException if it cannot be read, or was dropped because the transaction has finished
     */
    Payload body(Transaction transaction, int branchIndex, Operation operation) throws StorageException;
}
