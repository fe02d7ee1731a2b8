package io.holdfast.spring.internal.transaction;

import io.holdfast.client.internal.message.Commits;
import io.holdfast.fence.internal.AbortedTransactions;
import io.holdfast.fence.internal.MessageMarkers;
import io.holdfast.spring.internal.settings.Library;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Commits the connection of an ended transaction after a listener has sent a message on it. A commit in {@code send()} would release the locks
 * that the listener still relies on, so it happens when the annotated listener returns, or else after the last callback. Belongs to one thread.
 */
final class ListenerCommits {

    private static final Logger LOG = LoggerFactory.getLogger(ListenerCommits.class);
    private static final ThreadLocal<@Nullable ListenerCommits> INNERMOST = new ThreadLocal<>();

    private @Nullable ListenerCommits outer = INNERMOST.get();
    /** Null for an annotated listener. */
    private final @Nullable TransactionExecution transaction;
    private final Predicate<Object> outlivesHolder;
    private @Nullable Map<Object, Work> work;

    private ListenerCommits(@Nullable TransactionExecution transaction, Predicate<Object> outlivesHolder) {
        this.transaction = transaction;
        this.outlivesHolder = outlivesHolder;
        INNERMOST.set(this);
    }

    static void inListener(Runnable listener) {
        ListenerCommits scope = new ListenerCommits(null,
                List.copyOf(TransactionSynchronizationManager.getResourceMap().values())::contains);
        try {
            listener.run();
        } finally {
            scope.close();
        }
    }

    /** A new transaction has begun. */
    static void begun(TransactionExecution transaction) {
        if (Library.JDBC.isPresent() && transaction instanceof DefaultTransactionStatus status
                && status.getTransaction() instanceof JdbcTransactionObjectSupport jdbc && jdbc.hasConnectionHolder()) {
            new ListenerCommits(transaction, jdbc.getConnectionHolder()::equals);
        }
    }

    /** The last callback of a transaction has returned, and its connection is released next. */
    static void ended(TransactionExecution transaction) {
        for (ListenerCommits scope = INNERMOST.get(); scope != null; scope = scope.outer) {
            if (transaction.equals(scope.transaction)) {
                scope.close();
                return;
            }
        }
    }

    /** The work on this thread's connection to a database; null if nothing would commit it. */
    static @Nullable Work on(DataSource database, Connection connection) {
        Object holder = TransactionSynchronizationManager.getResource(database);
        ListenerCommits owner = null;
        for (ListenerCommits scope = INNERMOST.get(); scope != null && holder != null; scope = scope.outer) {
            if (scope.outlivesHolder.test(holder)) {
                // The outermost listener, because one can publish the event of another.
                owner = scope.transaction == null || owner == null ? scope : owner;
                if (scope.transaction != null) {
                    break;
                }
            }
        }
        if (owner == null) {
            return null;
        }
        if (owner.work == null) {
            owner.work = new IdentityHashMap<>(1);
        }
        return owner.work.computeIfAbsent(holder, same -> new Work(connection));
    }

    private void close() {
        // Transactions on different databases can end in any order.
        if (equals(INNERMOST.get())) {
            INNERMOST.set(outer);
        }
        for (ListenerCommits inner = INNERMOST.get(); inner != null; inner = inner.outer) {
            if (equals(inner.outer)) {
                inner.outer = outer;
            }
        }
        if (work != null) {
            work.values().forEach(Work::commit);
        }
    }

    /** What listeners have done on one connection. A pool without auto-commit would drop it. */
    static final class Work {

        private final Connection connection;
        private final List<Commits.Part> messages = new ArrayList<>(1);
        private @Nullable Savepoint afterLastMessage;

        private Work(Connection connection) {
            this.connection = connection;
        }

        /** Takes over a message whose marker is written and not committed. */
        void add(Commits.Part message) throws SQLException {
            messages.add(message);
            afterLastMessage = AbortedTransactions.savepointAgainstFailure(connection);
        }

        /** Never throws: the caller's own transaction has ended, and it must learn that outcome. */
        private void commit() {
            try {
                if (!connection.isClosed() && !connection.getAutoCommit()) {
                    commitOpen();
                }
            } catch (SQLException | IllegalStateException e) {
                LOG.error(
                        "The work of a listener that sent a message was not committed in full. Query the coordinator to"
                                + " see whether these messages are delivered: {}",
                        messages.stream().map(Commits.Part::gid).toList(), e);
            } finally {
                messages.forEach(Commits.Part::ended);
            }
        }

        private void commitOpen() throws SQLException {
            if (afterLastMessage != null && AbortedTransactions.hasFailed(connection)) {
                connection.rollback(afterLastMessage);
                LOG.error("A listener continued after an SQL error, so its writes after the last message are lost");
            }
            AbortedTransactions.refuseAfterMessage(connection);
            for (Commits.Part message : messages) {
                message.requireMarker(connection);
                try {
                    MessageMarkers.requireAtomic(message.gid(), connection);
                } catch (IllegalStateException e) {
                    // No caller would learn of a rollback, and Spring alone would commit these writes too.
                    LOG.error("Message {} was sent in a transaction callback, and is not atomic with its writes",
                            message.gid(), e);
                }
            }
            connection.commit();
        }
    }
}
