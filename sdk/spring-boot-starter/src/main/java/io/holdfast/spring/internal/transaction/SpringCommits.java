package io.holdfast.spring.internal.transaction;

import io.holdfast.client.internal.message.Commits;
import io.holdfast.fence.internal.AbortedTransactions;
import io.holdfast.fence.internal.MessageMarkers;
import io.holdfast.fence.internal.PendingWork;
import io.holdfast.spring.internal.jdbc.BoundConnections;
import io.holdfast.spring.internal.jpa.EntitiesAfterCommit;
import io.holdfast.spring.internal.jpa.OpenSessions;
import io.holdfast.spring.internal.listener.RunningListeners;
import io.holdfast.spring.internal.listener.TransactionProgress;
import io.holdfast.spring.internal.settings.Library;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The transactions that Spring opens on one database. */
public final class SpringCommits implements Commits {

    private static final Logger LOG = LoggerFactory.getLogger(SpringCommits.class);

    private final DataSource database;
    private final JdbcTransactions jdbc;

    public SpringCommits(DataSource database) {
        this.jdbc = new JdbcTransactions(database);
        // Spring binds connections to the target of a TransactionAwareDataSourceProxy.
        this.database = Objects.requireNonNull(jdbc.getDataSource());
        SeparateTransactions.observeAllOn(this.database);
    }

    public DataSource database() {
        return database;
    }

    @Override
    public String send(Sender sender) {
        return send(sender, Content.MESSAGE);
    }

    @Override
    public String startSaga(Sender sender) {
        return send(sender, Content.SAGA);
    }

    private enum Content {
        MESSAGE, SAGA
    }

    private String send(Sender sender, Content content) {
        TransactionProgress progress = TransactionProgress.ofCurrentThread();
        if (!TransactionSynchronizationManager.isActualTransactionActive() && RunningListeners.isAfterOutcome()) {
            return sendAlone(sender);
        }
        // After the completion, an earlier callback that has joined the transaction has cleared this flag.
        if (!TransactionSynchronizationManager.isActualTransactionActive()
                && !(progress == TransactionProgress.COMPLETED && BoundConnections.isHeldByManager(database))) {
            throw new IllegalStateException("no database transaction is open, and a message is sent only when one"
                    + " commits. Add @Transactional to the sending method, and call it from another bean. It must"
                    + " not be a suspending function"
                    + (DynamicTransactions.isOpen() ? ". @DSTransactional is not supported" : ""));
        }
        if (TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
            throw new IllegalStateException("a read-only transaction cannot send a message. Remove readOnly = true");
        }
        if (!BoundConnections.isHeldByManager(database) && !isEnlisted()) {
            throw otherDatabase();
        }
        MyBatisBatches.register();
        if (progress != TransactionProgress.RUNNING) {
            MyBatisBatches.runQueued();
        }
        Connection connection = DataSourceUtils.getConnection(database);
        Optional<ListenerStatements> ofListener = Optional.ofNullable(ListenerCommits.statementsOn(database));
        ofListener.ifPresent(statements -> statements.sending(true));
        try {
            return progress == TransactionProgress.COMPLETED
                    ? afterCompletion(sender, content, connection)
                    : beforeCompletion(sender, connection, progress);
        } catch (SQLException e) {
            IllegalStateException failure = notTaken(e);
            UnsentMessage.record(failure, connection);
            throw failure;
        } catch (RuntimeException e) {
            UnsentMessage.record(e, connection);
            throw e;
        } finally {
            ofListener.ifPresent(statements -> statements.sending(false));
            DataSourceUtils.releaseConnection(connection, database);
        }
    }

    private static IllegalStateException notTaken(SQLException cause) {
        return new IllegalStateException("cannot record the message in the database: " + cause.getMessage()
                + (AbortedTransactions.isConsequence(cause)
                        ? ". Let the exception of the earlier statement propagate"
                        : ""),
                cause);
    }

    /** After the outcome of a global transaction, as after a commit, a message depends on nothing. */
    private String sendAlone(Sender sender) {
        try (Connection connection = database.getConnection()) {
            return commitAtOnce(sender, connection);
        } catch (SQLException e) {
            throw notTaken(e);
        }
    }

    /** Checks the messages of a transaction again after its last callback, which may have sent one or written to another shard. */
    static void requireAtomic(TransactionStatus transaction) {
        if (TransactionSynchronizationManager.isSynchronizationActive() && !markers().isEmpty()) {
            if (Library.HIBERNATE.isPresent() && OpenSessions.haveManualFlushMode()) {
                OpenSessions.flushAsCommit();
                MyBatisBatches.runQueued();
            } else {
                transaction.flush();
            }
            markers().forEach(Marker::requireAtomic);
        }
    }

    static void requireNotRollbackOnly(TransactionExecution transaction) {
        SpringTransactions.refuseRollbackOnly(TransactionSynchronizationManager.isSynchronizationActive()
                && transaction.isRollbackOnly() && !markers().isEmpty(), "a message");
    }

    /** A listener that runs after the submission of a message may still abort the transaction. */
    static void requireMarkers() {
        if (TransactionSynchronizationManager.isSynchronizationActive() && !markers().isEmpty()
                && ApplicationCallbacks.hasAnyBeforeCommit()) {
            markers().stream().filter(Submission.class::isInstance)
                    .forEach(marker -> marker.message.requireMarker(marker.connection));
        }
    }

    private static List<Marker> markers() {
        return TransactionSynchronizationManager.getSynchronizations().stream().filter(Marker.class::isInstance)
                .map(Marker.class::cast).filter(marker -> !(marker instanceof Submission sent && sent.isRolledBack))
                .toList();
    }

    /** The row of a message in a transaction that is still open. */
    private abstract static class Marker implements TransactionSynchronization {

        final Part message;
        final Connection connection;

        Marker(Part message, Connection connection) {
            this.message = message;
            this.connection = connection;
        }

        final void requireAtomic() {
            try {
                MessageMarkers.requireAtomic(message.gid(), connection);
                // The marker survives a deadlock on another shard.
                AbortedTransactions.refuseMessage(connection);
            } catch (SQLException e) {
                throw notTaken(e);
            }
        }
    }

    /** JTA binds no connection. JDBC lets a connection in a distributed transaction refuse auto-commit mode. */
    private boolean isEnlisted() {
        try (Connection connection = database.getConnection()) {
            if (connection.getAutoCommit()) {
                return false;
            }
            try {
                connection.setAutoCommit(true);
            } catch (SQLException enlisted) {
                return true;
            }
            connection.setAutoCommit(false);
            return false;
        } catch (SQLException e) {
            IllegalStateException refusal = otherDatabase();
            refusal.addSuppressed(e);
            throw refusal;
        }
    }

    private static IllegalStateException otherDatabase() {
        return new IllegalStateException("the database transaction "
                + Objects.requireNonNullElse(TransactionSynchronizationManager.getCurrentTransactionName(), "")
                + " is not on the fence's database, so a message cannot be part of it. Use the transaction manager"
                + " of that database, or set holdfast.branches.messages.fence to a fence on the same DataSource");
    }

    static void requireNoLostWrite(Connection connection) throws SQLException {
        AbortedTransactions.refuseMessage(connection);
        VersionConflicts.sending();
    }

    private static String beforeCompletion(Sender sender, Connection connection, TransactionProgress progress)
            throws SQLException {
        if (connection.getAutoCommit()) {
            throw otherDatabase();
        }
        requireNoLostWrite(connection);
        boolean canDefer = progress == TransactionProgress.RUNNING
                && TransactionSynchronizationManager.isSynchronizationActive();
        Part message = sender.write(connection, canDefer ? Phase.BODY : Phase.CALLBACK);
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.registerSynchronization(new Submission(message, connection));
            MyBatisCaches.register(false);
            FailedCommits.arm();
        } else {
            message.ended();
        }
        return message.gid();
    }

    /**
     * The connection still belongs to a transaction that has ended, so the marker is committed before this returns, or
     * together with the earlier statements of the callback. If the callback has
     * joined that transaction or begun a new one, the marker shares the fate of what it writes, when the innermost scope ends.
     */
    private String afterCompletion(Sender sender, Content content, Connection connection) throws SQLException {
        ListenerCommits.requireNoFailedWork(database, connection);
        if (!connection.getAutoCommit()) {
            AbortedTransactions.refuseMessage(connection);
        }
        boolean hasJpaEnded = Library.JPA.isPresent() && BoundConnections.isHeldByManager(database) && !jdbc.isActive()
                && (EntityTransactions.hasEnded(database)
                        || Library.HIBERNATE.isPresent() && CallAfterCommit.isRunning());
        boolean hasJoinedEnded = hasJpaEnded && TransactionProgress.isInScopeOfCallback();
        if (hasJoinedEnded && (content == Content.MESSAGE || connection.getAutoCommit())) {
            throw new IllegalStateException("this method has joined a JPA transaction that has already ended, so the"
                    + " message would be delivered and its entities never saved. Use @Transactional(propagation ="
                    + " REQUIRES_NEW) on the method that the listener calls");
        }
        if (hasJpaEnded && Library.HIBERNATE.isPresent()) {
            EntitiesAfterCommit.beforeRemoteEffect();
        }
        if (!connection.getAutoCommit() && !TransactionSynchronizationManager.isSynchronizationActive()
                && TransactionProgress.isInScopeOfCallback()) {
            throw new IllegalStateException("this method is nested in a transaction that has already ended, so nothing"
                    + " would commit its writes together with the message. Use @Transactional(propagation ="
                    + " REQUIRES_NEW) on the method that the listener calls");
        }
        if (!connection.getAutoCommit() && !hasJpaEnded && TransactionSynchronizationManager.isSynchronizationActive()
                && !TransactionProgress.isBetweenTransactions()) {
            return withLateCommit(sender, connection);
        }
        ListenerCommits.Work work = ListenerCommits.on(database, connection);
        if (!hasJoinedEnded && !PendingWork.isPossibleOn(connection)) {
            return commitAtOnce(sender, connection);
        }
        if (work == null) {
            throw new IllegalStateException("this callback has run statements after the end of its transaction, and"
                    + " committing the message would release their locks. Declare the transaction manager as a bean,"
                    + " or send in a transaction with REQUIRES_NEW");
        }
        return commitWith(work, sender, connection);
    }

    private static String commitWith(ListenerCommits.Work work, Sender sender, Connection connection)
            throws SQLException {
        VersionConflicts.sending();
        Savepoint before = connection.setSavepoint("holdfast_own_message");
        Part message = null;
        try {
            message = sender.write(connection, Phase.CALLBACK);
            MessageMarkers.requireAtomic(message.gid(), connection);
            work.add(message);
            return message.gid();
        } catch (SQLException | RuntimeException e) {
            // The listener's other work commits later, and must not take the marker of a refused message with it.
            try {
                connection.rollback(before);
            } catch (SQLException ended) {
                e.addSuppressed(ended);
            }
            if (message != null) {
                message.ended();
            }
            throw e;
        }
    }

    /** Nothing may roll this scope back, so a message that is refused removes its marker itself. */
    private String withLateCommit(Sender sender, Connection connection) throws SQLException {
        requireNoLostWrite(connection);
        Savepoint before = connection.setSavepoint("holdfast_late_message");
        Part message;
        try {
            message = sender.write(connection, Phase.CALLBACK);
        } catch (SQLException | RuntimeException e) {
            // After a deadlock, the return to auto-commit mode would commit only the later writes.
            if (ListenerCommits.statementsOn(database) != null) {
                var unused = ListenerCommits.on(database, connection);
            }
            throw e;
        }
        LateCommit commit = new LateCommit(message, connection, database);
        TransactionSynchronizationManager.registerSynchronization(commit);
        try {
            commit.requireAtomic();
        } catch (IllegalStateException refusal) {
            connection.rollback(before);
            commit.isWithdrawn = true;
            throw refusal;
        }
        connection.releaseSavepoint(before);
        return message.gid();
    }

    private static String commitAtOnce(Sender sender, Connection connection) throws SQLException {
        VersionConflicts.sending();
        boolean autoCommit = connection.getAutoCommit();
        connection.setAutoCommit(false);
        try {
            Part message = sender.write(connection, Phase.CALLBACK);
            try {
                MessageMarkers.requireAtomic(message.gid(), connection);
                connection.commit();
            } finally {
                message.ended();
            }
            return message.gid();
        } catch (SQLException | RuntimeException e) {
            try {
                connection.rollback();
            } catch (SQLException ended) {
                e.addSuppressed(ended);
            }
            throw e;
        } finally {
            connection.setAutoCommit(autoCommit);
        }
    }

    /** Submits a message right before the commit, so that the coordinator never sees most of those that are rolled back. */
    private static final class Submission extends Marker {

        /** Set after the message was written. A rollback to an earlier savepoint removes its marker. */
        private final Set<Object> later = Collections.newSetFromMap(new IdentityHashMap<>());
        private boolean isRolledBack;

        Submission(Part message, Connection connection) {
            super(message, connection);
        }

        @Override
        public void savepoint(Object savepoint) {
            later.add(savepoint);
        }

        @Override
        public void savepointRollback(Object savepoint) {
            if (!later.contains(savepoint)) {
                isRolledBack = true;
                message.failed();
            }
        }

        @Override
        public void beforeCommit(boolean isReadOnly) {
            if (!isRolledBack) {
                requireAtomic();
                message.requireMarker(connection);
                message.submit();
            } else if (markers().stream().noneMatch(sentAgain -> sentAgain.message.gid().equals(message.gid()))) {
                try {
                    message.requireNoMarker(connection);
                } catch (SQLException e) {
                    throw notTaken(e);
                }
            }
        }

        @Override
        public void afterCompletion(int status) {
            if (status != STATUS_COMMITTED) {
                message.failed();
            }
            try {
                if (status == STATUS_ROLLED_BACK && !connection.isClosed()) {
                    message.submitIfCommitted(connection);
                }
            } catch (SQLException | RuntimeException e) {
                LOG.error("Message {} was not sent, because its transaction failed. If a statement such as TRUNCATE"
                        + " implicitly committed the earlier writes, send the message again", message.gid(), e);
            } finally {
                message.ended();
            }
        }
    }

    /** Ends the database transaction of a marker that was written in a callback after a commit or rollback. */
    private static final class LateCommit extends Marker {

        /** A scope that has joined the ended transaction completes with an unknown status. */
        private boolean isCommitted;
        /** Whether the marker may have been removed on purpose. */
        private boolean isWithdrawn;

        private final DataSource database;

        LateCommit(Part message, Connection connection, DataSource database) {
            super(message, connection);
            this.database = database;
        }

        /** Before other callbacks can use the connection. */
        @Override
        public int getOrder() {
            return HIGHEST_PRECEDENCE;
        }

        @Override
        public void beforeCommit(boolean isReadOnly) {
            requireAtomic();
            if (!isWithdrawn) {
                message.requireMarker(connection);
            }
        }

        @Override
        public void savepointRollback(Object savepoint) {
            isWithdrawn = true;
        }

        @Override
        public void afterCommit() {
            isCommitted = true;
        }

        @Override
        public void afterCompletion(int status) {
            boolean isHandedOver = false;
            try {
                if (connection.isClosed() || connection.getAutoCommit()) {
                    return;
                }
                // The listener that has called a joined scope may hold locks.
                ListenerCommits.Work work = isCommitted && status != STATUS_COMMITTED
                        ? ListenerCommits.on(database, connection)
                        : null;
                if (work != null) {
                    isHandedOver = !isWithdrawn;
                    if (isHandedOver) {
                        work.add(message);
                    }
                    return;
                }
                // A rollback would also erase what earlier callbacks have written. The marker shares the fate of all that.
                if (isCommitted || status == STATUS_COMMITTED) {
                    commit();
                }
            } catch (SQLException | IllegalStateException e) {
                LOG.error("Message {} was sent in a transaction callback, and its commit failed. Query the"
                        + " coordinator to see whether it is delivered", message.gid(), e);
            } finally {
                if (!isHandedOver) {
                    message.ended();
                }
            }
        }

        private void commit() throws SQLException {
            try {
                requireAtomic();
            } catch (IllegalStateException e) {
                // No caller would learn of a rollback, and Spring alone would commit these writes too.
                LOG.error("Message {} was sent in a transaction callback, and is not atomic with its writes",
                        message.gid(), e);
            }
            connection.commit();
        }
    }

    /** Gives access to the flag that a {@link DataSourceTransactionManager} sets on its connections. */
    private static final class JdbcTransactions extends DataSourceTransactionManager {
        private static final long serialVersionUID = 1L;

        JdbcTransactions(DataSource database) {
            super(database);
        }

        boolean isActive() {
            return isExistingTransaction(doGetTransaction());
        }
    }
}
