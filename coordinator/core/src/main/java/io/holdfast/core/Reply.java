package io.holdfast.core;

import io.holdfast.api.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a command. It may leave the process only after the entry is durable; every applied entry is. */
public sealed interface Reply {

    /** The reply to a command about one transaction. */
    sealed interface OfTransaction extends Reply {}

    /**
     * This reply as one about a transaction.
     *
     * @throws IllegalStateException if the command was none about a transaction
     */
    default OfTransaction ofTransaction() {
        if (this instanceof OfTransaction it) {
            return it;
        }
        throw new IllegalStateException("no reply to a command about a transaction: " + this);
    }

    /**
     * The command has taken effect, now or earlier.
     *
     * @param transaction the state after it
     * @param changed     {@code false} if the work had been done before
     */
    record Done(Transaction transaction, boolean changed) implements OfTransaction {}

    /** A command about the node itself took effect. */
    record Noted() implements Reply {}

    /**
     * Heartbeats were recorded.
     *
     * @param ignored gids that are unknown, decided, or not driven by a caller
     */
    record Alive(int noted, List<String> ignored) implements Reply {
        public Alive {
            ignored = List.copyOf(ignored);
        }
    }

    /**
     * The answer to {@link Command.PutValue}.
     *
     * @param now     the value after the command; null if there is none
     * @param changed {@code false} if it has another version than expected, or was to be removed and does not exist
     */
    record Value(@Nullable StoredValue now, boolean changed) implements Reply {}

    /**
     * The branch was not registered, because it can neither get its row locks nor wait for them.
     *
     * @param blocker a transaction that holds one of the rows, or that has waited for it longer
     */
    record LockConflict(String blocker, Cause cause) implements Reply {

        /** Why the branch does not wait. */
        public enum Cause {
            /** It may not, or too many of its transaction do. */
            BUSY,
            /** The rollback of the holder needs the database lock of the requesting client. */
            ROLLBACK,
            /** The blocker waits for this transaction. */
            DEADLOCK
        }
    }

    /**
     * The search of the archive for this begin is out of date and must be repeated. Changed nothing; never leaves the
     * engine.
     */
    record LookAgain() implements Reply {}

    /**
     * The command was refused and changed nothing.
     *
     * @param transaction the state that caused the refusal; null if there is no such transaction
     */
    record Refused(ErrorCode code, String message, @Nullable Transaction transaction) implements OfTransaction {}

    static Reply refused(ErrorCode code, String message, @Nullable Transaction transaction) {
        return new Refused(code, message, transaction);
    }

    static Reply notFound(String gid) {
        return refused(ErrorCode.NOT_FOUND, "no transaction with gid " + gid, null);
    }
}
