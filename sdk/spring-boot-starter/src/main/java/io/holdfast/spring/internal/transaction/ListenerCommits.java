package io.holdfast.spring.internal.transaction;

import io.holdfast.client.internal.message.Commits;
import io.holdfast.fence.internal.AbortedTransactions;
import io.holdfast.fence.internal.MessageMarkers;
import io.holdfast.fence.internal.PendingWork;
import io.holdfast.spring.internal.jdbc.BoundConnections;
import io.holdfast.spring.internal.settings.Library;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Commits the connection of an ended transaction after a listener has sent a message on it, or begun a global transaction. A commit in {@code send()} would release the locks
 * that the listener still relies on, so it happens when the annotated listener returns, or else after the last callback. An instance is the
 * scope of one transaction or listener, and belongs to one thread.
 */
final class ListenerCommits {

    private static final Logger LOG = LoggerFactory.getLogger(ListenerCommits.class);
    private static final ThreadLocal<@Nullable ListenerCommits> INNERMOST = new ThreadLocal<>();

    private record Observed(TransactionExecution execution, EndOfTransaction end) {}

    private @Nullable ListenerCommits outer = INNERMOST.get();
    /** Null for an annotated listener. */
    private final @Nullable Observed transaction;
    /** Whether this scope ends before Spring releases the connection of a holder. */
    private final Predicate<Object> coversHolder;
    private @Nullable Map<Object, Work> work;

    private ListenerCommits(@Nullable Observed transaction, Predicate<Object> coversHolder) {
        this.transaction = transaction;
        this.coversHolder = coversHolder;
    }

    static void inListener(Runnable listener) {
        List<Object> holders = List.copyOf(TransactionSynchronizationManager.getResourceMap().values());
        ListenerCommits scope = new ListenerCommits(null, holders::contains);
        List<EndOfTransaction> ends = holders.stream().flatMap(holder -> Stream.ofNullable(endOf(holder))).toList();
        // One listener can publish the event of another.
        boolean isOutermost = scope.outer == null || scope.outer.transaction != null;
        if (isOutermost) {
            ends.forEach(EndOfTransaction::beforeListener);
        }
        INNERMOST.set(scope);
        boolean hasReturned = false;
        try {
            listener.run();
            hasReturned = true;
        } finally {
            if (!hasReturned) {
                ends.forEach(EndOfTransaction::listenerFailed);
            }
            if (isOutermost) {
                ends.forEach(EndOfTransaction::betweenListeners);
            }
            scope.close(hasReturned);
        }
    }

    /** A new transaction has begun. */
    static void begun(TransactionExecution transaction) {
        if (Library.JDBC.isPresent() && TransactionSynchronizationManager.isSynchronizationActive()
                && transaction instanceof DefaultTransactionStatus status
                && status.getTransaction() instanceof JdbcTransactionObjectSupport jdbc && jdbc.hasConnectionHolder()) {
            EndOfTransaction end = new EndOfTransaction(jdbc);
            TransactionSynchronizationManager.registerSynchronization(end);
            INNERMOST.set(new ListenerCommits(new Observed(transaction, end), jdbc.getConnectionHolder()::equals));
        }
    }

    /** The manager commits or rolls back next. */
    static void ending(TransactionExecution transaction) {
        ListenerCommits scope = scopeOf(transaction);
        if (scope != null && scope.transaction != null) {
            scope.transaction.end().ending();
        }
    }

    /** The last callback of a transaction has returned, and its connection is released next. */
    static void ended(TransactionExecution transaction) {
        ListenerCommits scope = scopeOf(transaction);
        if (scope != null) {
            // The caller's own transaction has ended, and it must learn that outcome.
            scope.close(false);
        }
    }

    private static @Nullable ListenerCommits scopeOf(TransactionExecution transaction) {
        ListenerCommits scope = INNERMOST.get();
        while (scope != null && (scope.transaction == null || !scope.transaction.execution().equals(transaction))) {
            scope = scope.outer;
        }
        return scope;
    }

    private static @Nullable EndOfTransaction endOf(@Nullable Object holder) {
        for (ListenerCommits scope = INNERMOST.get(); scope != null && holder != null; scope = scope.outer) {
            if (scope.transaction != null && scope.coversHolder.test(holder)) {
                return scope.transaction.end();
            }
        }
        return null;
    }

    /** @throws IllegalStateException if the commit of a message would also commit writes that have failed */
    static void requireNoFailedWork(DataSource database, Connection connection) throws SQLException {
        EndOfTransaction end = endOf(TransactionSynchronizationManager.getResource(database));
        if (end != null && (end.isLeftOpen() || hasFailedWrites(end)) && PendingWork.isPossibleOn(connection)) {
            throw new IllegalStateException("the connection of this listener has uncommitted writes of a failed "
                    + (end.isLeftOpen() ? "transaction" : "listener") + ", and the message would commit them. Send"
                    + " with @Transactional(propagation = REQUIRES_NEW)");
        }
    }

    /**
     * A listener begins a global transaction. Its earlier writes commit now, and its later ones when it returns.
     *
     * @throws IllegalStateException if the commit fails
     */
    static void beforeGlobalTransaction() {
        for (Map.Entry<Object, Object> bound : List
                .copyOf(TransactionSynchronizationManager.getResourceMap().entrySet())) {
            EndOfTransaction end = endOf(bound.getValue());
            ListenerStatements statements = end == null ? null : end.statements();
            Work work = statements != null && bound.getKey() instanceof DataSource database
                    ? on(database, ((ConnectionHolder) bound.getValue()).getConnection())
                    : null;
            if (statements != null && work != null) {
                work.beforeGlobalTransaction(statements);
            }
        }
    }

    /** Whether the running annotated listener has writes or locks that a commit would end. */
    static boolean hasPendingWorkOn(DataSource database) {
        ListenerCommits scope = INNERMOST.get();
        ListenerStatements statements = statementsOn(database);
        return scope != null && scope.transaction == null && statements != null
                && TransactionSynchronizationManager.getResource(database) instanceof ConnectionHolder holder
                && isPending(database, holder.getConnection(), statements);
    }

    /** Whether a transaction has ended, and has been neither suspended nor followed by another. */
    static boolean isInEndedTransaction() {
        return DatabaseTransaction.current() == null
                && TransactionSynchronizationManager.getResourceMap().values().stream()
                        .flatMap(holder -> Stream.ofNullable(endOf(holder)))
                        .anyMatch(EndOfTransaction::hasEnded);
    }

    /** A query leaves work pending too, but a message that follows only queries depends on nothing. */
    private static boolean hasFailedWrites(EndOfTransaction end) throws SQLException {
        ListenerStatements statements = end.statements();
        return end.discardsListenerWrites() && (statements == null || statements.mayHaveWritten());
    }

    private static boolean isPending(DataSource database, Connection connection, ListenerStatements statements) {
        try {
            // Hibernate bypasses the observed connection.
            return PendingWork.isPossibleOn(connection)
                    && !(BoundConnections.isHeldByJdbcManager(database) && statements.hasOnlyRead());
        } catch (SQLException reportedByCommit) {
            return true;
        }
    }

    /** Null unless the transaction of this thread on a database has ended, and its listeners are observed. */
    static @Nullable ListenerStatements statementsOn(DataSource database) {
        EndOfTransaction end = endOf(TransactionSynchronizationManager.getResource(database));
        return end == null ? null : end.statements();
    }

    /** The work on this thread's connection to a database; null if nothing would commit it. */
    static @Nullable Work on(DataSource database, Connection connection) {
        Object holder = TransactionSynchronizationManager.getResource(database);
        ListenerCommits owner = null;
        for (ListenerCommits scope = INNERMOST.get(); scope != null && holder != null; scope = scope.outer) {
            if (scope.coversHolder.test(holder)) {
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
        return owner.work.computeIfAbsent(holder, same -> new Work(connection, endOf(holder)));
    }

    /** @param throwsFailure whether a failed commit fails the listener, as that of its own transaction would. Otherwise it is logged */
    private void close(boolean throwsFailure) {
        // Transactions on different databases can end in any order.
        if (equals(INNERMOST.get())) {
            INNERMOST.set(outer);
        }
        for (ListenerCommits inner = INNERMOST.get(); inner != null; inner = inner.outer) {
            if (equals(inner.outer)) {
                inner.outer = outer;
            }
        }
        if (transaction != null) {
            transaction.end().close();
        }
        if (work == null) {
            return;
        }
        RuntimeException failure = null;
        for (Work onConnection : work.values()) {
            try {
                onConnection.commit();
            } catch (RuntimeException e) {
                if (throwsFailure && failure == null) {
                    failure = e;
                } else {
                    LOG.error(e.getMessage(), e);
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    /** What listeners have done on one connection, with their messages. It commits as a whole or not at all. */
    static final class Work {

        private final Connection connection;
        private final @Nullable EndOfTransaction end;
        private final List<Commits.Part> messages = new ArrayList<>(1);

        private Work(Connection connection, @Nullable EndOfTransaction end) {
            this.connection = connection;
            this.end = end;
        }

        /** Takes over a message whose marker is written and not committed. */
        void add(Commits.Part message) {
            messages.add(message);
        }

        private void beforeGlobalTransaction(ListenerStatements statements) {
            try {
                if (!statements.settleBeforeGlobalTransaction()) {
                    return;
                }
            } catch (SQLException reportedByCommit) {
                statements.lost();
            }
            commit();
        }

        private void commit() {
            try {
                if (connection.isClosed()) {
                    throw new IllegalStateException("its connection is closed");
                }
                if (!connection.getAutoCommit()) {
                    commitOpen();
                }
            } catch (SQLException | IllegalStateException e) {
                rollBack(e);
                throw new IllegalStateException("The work of a transactional listener failed to commit"
                        + (messages.isEmpty()
                                ? ""
                                : ". Query the coordinator to see whether these messages are delivered: "
                                        + messages.stream().map(Commits.Part::gid).toList()),
                        e);
            } finally {
                messages.forEach(Commits.Part::ended);
                messages.clear();
            }
        }

        /** The return to auto-commit mode would commit the statements that have followed a deadlock. */
        private void rollBack(Exception failure) {
            try {
                connection.rollback();
                AbortedTransactions.ended(connection);
            } catch (SQLException e) {
                failure.addSuppressed(e);
            }
        }

        private void commitOpen() throws SQLException {
            if (end != null && hasFailedWrites(end) && PendingWork.isPossibleOn(connection)) {
                throw new IllegalStateException("a listener has failed, and the pool has auto-commit disabled");
            }
            AbortedTransactions.refuseListenerWork(connection);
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
