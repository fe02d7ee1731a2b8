package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.persistence.FencedSessions;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.sql.Effect;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The Spring transactions that join that of a fence, and thereby lose their isolation level, timeout, snapshot and flush. Confined to its thread. */
final class JoinedTransactions {

    private final String owner;
    private final FencedSessions sessions;
    private final Consumer<String> failFence;
    private int open;
    /** That of the outermost one. */
    private int timeoutSeconds;
    private long joinedNanos;
    private boolean hasRead;
    /** Whether the outermost one has begun with the snapshot and entities of an earlier read. */
    private boolean inheritsReads;
    private boolean hasWrittenSinceJoin;

    /**
     * @param owner names the fenced method in messages
     * @param failFence receives a reason why the fence must not commit
     */
    JoinedTransactions(String owner, FencedSessions sessions, Consumer<String> failFence) {
        this.owner = owner;
        this.sessions = sessions;
        this.failFence = failFence;
    }

    /** @param definition Spring's {@code TransactionDefinition} */
    static void requireLevelOf(Connection fenced, @Nullable Object definition) throws SQLException {
        if (definition == null) {
            return;
        }
        int level = (Integer) Members.get(definition, "getIsolationLevel");
        if (level > Connection.TRANSACTION_NONE && level != fenced.getTransactionIsolation()) {
            throw new IllegalStateException(Veto.refuse("the transaction " + Members.call(definition, "getName")
                    + " would run at the isolation level of its fence. Give the pool the declared level"));
        }
    }

    boolean areOpen() {
        return open > 0;
    }

    /** For a call of the transaction manager that has ended. */
    void follow(Call call) {
        if (call.name().equals("getTransaction")) {
            if (call.failure() == null && open++ == 0) {
                join(call.arguments()[0]);
            }
        } else if (--open == 0 && call.name().equals("commit") && call.failure() == null
                && !(Boolean) Members.get(call.argument(0), "isLocalRollbackOnly")) {
            commit();
        }
        // With globalRollbackOnParticipationFailure=false, Spring would commit its writes with the fence.
        if (call.name().equals("rollback") && isParticipant(call.argument(0))) {
            failFence.accept("a transaction of " + owner + " has failed, but its fence would keep its writes");
        }
    }

    void noteWrite() {
        hasWrittenSinceJoin = true;
    }

    /** A transaction that has taken a lock, also by a write, expects current data from then on. */
    void checkRead(Connection connection, Effect effect, boolean isPostgres) throws SQLException {
        if (areOpen() && inheritsReads && (effect == Effect.LOCK
                || hasWrittenSinceJoin && !isPostgres
                        && connection.getTransactionIsolation() == Connection.TRANSACTION_REPEATABLE_READ)) {
            throw new SQLException(Veto.refuse(
                    "a transaction within " + owner + " takes locks, but shares the snapshot and entities"
                            + " of an earlier read through its fence. Lock before the first read"));
        }
        hasRead |= effect == Effect.NONE;
    }

    private static boolean isParticipant(Object status) {
        return (Boolean) Members.get(status, "hasTransaction") && !(Boolean) Members.get(status, "isNewTransaction")
                && !(Boolean) Members.get(status, "hasSavepoint");
    }

    private void join(@Nullable Object definition) {
        inheritsReads = hasRead;
        hasWrittenSinceJoin = false;
        joinedNanos = System.nanoTime();
        timeoutSeconds = definition == null ? 0 : (Integer) Members.get(definition, "getTimeout");
        if (definition != null) {
            sessions.begin(definition);
        }
    }

    private void commit() {
        if (timeoutSeconds > 0 && System.nanoTime() - joinedNanos > TimeUnit.SECONDS.toNanos(timeoutSeconds)) {
            failFence.accept("a transaction of " + owner + " has exceeded its timeout");
        }
        try {
            sessions.commit();
        } catch (RuntimeException e) {
            failFence.accept("a transaction of " + owner + " has failed to flush its writes");
            throw e;
        }
    }
}
