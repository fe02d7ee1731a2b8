package io.holdfast.spring.internal.transaction;

import io.holdfast.api.UnknownOutcomeException;
import io.holdfast.client.internal.caller.LocalTransaction;
import io.holdfast.client.internal.caller.Refusals;
import io.holdfast.client.internal.message.CommitCheck;
import io.holdfast.client.internal.propagation.CurrentScope;
import io.holdfast.fence.internal.AbortedTransactions;
import io.holdfast.fence.internal.GuardedConnection;
import io.holdfast.fence.internal.OwnTransactions;
import io.holdfast.fence.internal.routing.FixedDataSources;
import io.holdfast.spring.internal.jdbc.AdditionalConnections;
import io.holdfast.spring.internal.jdbc.BoundConnections;
import io.holdfast.spring.internal.jdbc.CheckingTransaction;
import io.holdfast.spring.internal.jdbc.CommittingProcedures;
import io.holdfast.spring.internal.jdbc.SqlText;
import io.holdfast.spring.internal.jpa.DetachedEntities;
import io.holdfast.spring.internal.jpa.FlushedEntities;
import io.holdfast.spring.internal.jpa.RacingEntities;
import io.holdfast.spring.internal.jpa.SessionConnections;
import io.holdfast.spring.internal.jpa.UnflushedChanges;
import io.holdfast.spring.internal.listener.PendingConfirms;
import io.holdfast.spring.internal.settings.Library;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.SmartDataSource;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Follows a read-write transaction of a JDBC or JPA manager, for the global transactions that depend on it. For its thread. */
public final class DatabaseTransaction implements LocalTransaction, CheckingTransaction {

    /** Spring has cleared the synchronizations when it reports a failed commit to its listeners. */
    private static final ThreadLocal<@Nullable DatabaseTransaction> IN_DOUBT = new ThreadLocal<>();

    private final PlatformTransactionManager manager;
    private final TransactionStatus status;
    private final DataSource database;
    private final ConnectionHolder holder;
    private final List<Member> members = new ArrayList<>(0);
    private final List<Runnable> awaitingConnection = new ArrayList<>(0);
    private final Queue<Runnable> awaitingUse = new ConcurrentLinkedQueue<>();
    private final List<FollowUp> followUps = new ArrayList<>(0);

    /** The number of members when each savepoint was set. */
    private final Map<Object, Integer> savepoints = new IdentityHashMap<>(0);

    private final OrmState orm = new OrmState();
    private volatile boolean hasReturnedToSavepoint;
    private boolean hasLateStatement;
    private final PreviousStatement previous = new PreviousStatement();
    /** Gives Hibernate its own connection back. */
    private Runnable restoreSession = () -> {
    };
    private Phase phase = Phase.OPEN;
    private @Nullable UnknownCommit unknown;
    private @Nullable UncheckedWrites writes;

    /** Null until a marker is expected. */
    private @Nullable Deciding deciding;
    private @Nullable OtherConnections others;
    private @Nullable RuntimeException inconsistency;

    private record Deciding(Connection connection, CommittingProcedures procedures) {}

    private enum Phase {
        OPEN, COMMITTING, ENDED
    }

    private DatabaseTransaction(PlatformTransactionManager manager, TransactionStatus status, DataSource database,
            ConnectionHolder holder) {
        this.manager = manager;
        this.status = status;
        this.database = database;
        this.holder = holder;
    }

    /** Whether the transactions of a manager can be followed. */
    static boolean isPossible(TransactionManager manager) {
        DataSource database = TransactionGuard.databaseOf(manager);
        return database != null && !(database instanceof SmartDataSource)
                && manager instanceof AbstractPlatformTransactionManager known
                && known.getTransactionSynchronization() != AbstractPlatformTransactionManager.SYNCHRONIZATION_NEVER;
    }

    static void begun(PlatformTransactionManager manager, TransactionStatus status, boolean checksWrites,
            Supplier<List<DataSource>> databases) {
        DataSource database = TransactionGuard.databaseOf(manager);
        if (database != null && status instanceof DefaultTransactionStatus own && own.isNewSynchronization()
                && TransactionSynchronizationManager.getResource(database) instanceof ConnectionHolder holder) {
            DatabaseTransaction transaction = new DatabaseTransaction(manager, status, database, holder);
            TransactionSynchronizationManager.registerSynchronization(transaction);
            if (checksWrites && CurrentScope.isInBody() && isPossible(manager)) {
                transaction.writes = new UncheckedWrites(holder, transaction.selectsDatabaseLater());
                transaction.enlist(transaction.writes);
                BoundConnections.replace(holder, DecidingConnection.of(holder.getConnection(), transaction));
                transaction.checkOtherConnections(databases);
            }
        }
    }

    /** The one to which the statements of this thread belong. */
    public static @Nullable DatabaseTransaction current() {
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            for (TransactionSynchronization callback : TransactionSynchronizationManager.getSynchronizations()) {
                if (callback instanceof DatabaseTransaction transaction) {
                    return transaction.isOpen() ? transaction : null;
                }
            }
        }
        return null;
    }

    @Override
    public boolean isOpen() {
        return phase == Phase.OPEN;
    }

    /** Whether a write of this thread's body through a data source is committed if and only if the global transaction is confirmed. */
    public static boolean decidesWritesTo(@Nullable DataSource source) {
        DatabaseTransaction transaction = source != null && CurrentScope.isDecidedHere() ? current() : null;
        return transaction != null && source != null && transaction.isOn(source);
    }

    /** Whether the transaction of this thread decides a global one, whose body may have returned. */
    public static boolean isDeciding() {
        DatabaseTransaction transaction = current();
        return transaction != null && transaction.decides();
    }

    /** For a statement of an ORM, which keeps a connection that nothing observes. */
    public static void beforeStatement(@Nullable DataSource source, String sql) {
        DatabaseTransaction transaction = current();
        if (transaction != null && source != null && transaction.isOn(source)) {
            transaction.beforeStatement(sql);
        }
    }

    /** Hibernate runs its own callbacks after the last one of Spring. */
    void beforeDriverCommit() throws SQLException {
        if (phase == Phase.COMMITTING && deciding != null && !members.isEmpty()
                && (hasLateStatement || AbortedTransactions.isKnownToBeLost(deciding.connection()))) {
            try {
                for (Member member : members) {
                    member.verifyAgain();
                }
            } catch (SQLException aborted) {
                // A return to auto-commit mode would commit what has followed.
                OwnTransactions.undo(aborted, Objects.requireNonNull(deciding).connection()::rollback);
                throw aborted;
            }
        }
    }

    void rollsBack() {
        hasLateStatement |= phase == Phase.COMMITTING;
    }

    void beforeStatement(String sql) {
        try {
            check(sql);
        } catch (IllegalStateException refusal) {
            throw phase == Phase.OPEN ? Refusals.lasting(refusal) : refusal;
        }
    }

    private void check(String sql) {
        hasLateStatement |= phase == Phase.COMMITTING;
        if (writes != null) {
            writes.startCounting();
        }
        try {
            if (deciding != null && phase == Phase.OPEN) {
                used();
                for (String statement : SqlText.statements(sql).toList()) {
                    GuardedConnection.requireNoCommit(deciding.connection(), statement);
                    if (SqlText.returnsToSavepoint(statement)) {
                        returnsToSavepoint();
                    }
                }
                if (Library.HIBERNATE.isPresent() && !LocalTry.isJoining()) {
                    RacingEntities.beforeOwnStatement(sql);
                }
                deciding.procedures().check(sql);
                connected();
            }
        } catch (SQLException e) {
            throw new UncategorizedSQLException("Cannot determine whether the statement commits", sql, e);
        }
        previous.check(sql);
    }

    /** As {@link #beforeStatement(DataSource, String)}, for Hibernate. */
    public static void beforeEntityStatement(@Nullable DataSource source, String sql) {
        DatabaseTransaction transaction = current();
        if (transaction != null && source != null && transaction.isOn(source)) {
            transaction.beforeStatement(sql);
            if (SqlText.mayChangeData(sql)) {
                transaction.orm.wrote();
            }
        }
    }

    private void returnsToSavepoint() {
        hasReturnedToSavepoint = deciding != null;
        orm.returnsToSavepoint();
        used();
    }

    @Override
    public boolean hasReturnedToSavepoint() {
        return hasReturnedToSavepoint;
    }

    boolean isOn(DataSource source) {
        return OtherDatabases.sharesTransaction(source, database);
    }

    boolean decides() {
        return deciding != null;
    }

    OrmState orm() {
        return orm;
    }

    ConnectionHolder holder() {
        return holder;
    }

    TransactionStatus status() {
        return status;
    }

    /** Runs the statements that JPA and MyBatis have queued. */
    private void runQueued() {
        MyBatisBatches.runQueued();
        status.flush();
    }

    /** An early flush of JPA would change the caller's results. Only a caller that may not write needs one, to tell its writes from the Try's. */
    void runQueuedAroundTry() {
        if (decides() && Library.HIBERNATE.isPresent()) {
            MyBatisBatches.runQueued();
        } else {
            runQueued();
        }
    }

    /** Runs a branch, which may write where its caller may not. */
    <T extends @Nullable Object> T runBranch(Callable<T> branch) throws Exception {
        runQueuedAroundTry();
        // The fence has its own rule for other databases.
        OtherConnections suspended = others;
        if (suspended != null) {
            suspended.suspend();
        }
        try {
            return writes == null ? branch.call() : writes.excluding(branch);
        } finally {
            previous.afterOwnQuery();
            previous.afterOwnWrite();
            if (suspended != null) {
                suspended.resume();
            }
        }
    }

    public void runSuspended(Runnable code) {
        TransactionTemplate outside = new TransactionTemplate(manager);
        outside.setPropagationBehavior(TransactionDefinition.PROPAGATION_NOT_SUPPORTED);
        outside.executeWithoutResult(none -> {
            // Otherwise MyBatis would keep one session for this scope, and close it without running its batch.
            List<TransactionSynchronization> ofScope = ThreadResources.suspendSynchronizations();
            Runnable endAdditional = AdditionalConnections.allow();
            try {
                code.run();
            } finally {
                endAdditional.run();
                ThreadResources.resumeSynchronizations(ofScope);
            }
        });
    }

    @Override
    public boolean isCurrent() {
        return equals(current());
    }

    @Override
    public void enlist(Member member) {
        members.add(member);
    }

    @Override
    public void whenConnected(Runnable work) {
        awaitingConnection.add(work);
        if (!selectsDatabaseLater()) {
            connected();
        }
    }

    @Override
    public void beforeNextUse(Runnable work) {
        awaitingUse.add(work);
    }

    private void used() {
        for (Runnable work = awaitingUse.poll(); work != null; work = awaitingUse.poll()) {
            work.run();
        }
    }

    @Override
    public void resume() {
        if (phase == Phase.OPEN) {
            used();
        }
    }

    private void connected() {
        while (!awaitingConnection.isEmpty()) {
            awaitingConnection.remove(0).run();
            previous.afterOwnQuery();
        }
    }

    /** Only its text tells whether a lazy connection has a target, without making it choose one. */
    private boolean selectsDatabaseLater() {
        try {
            return database.isWrapperFor(LazyConnectionDataSourceProxy.class) && !FixedDataSources.isFixed(database)
                    && holder.getConnection().toString().contains("Lazy Connection proxy");
        } catch (SQLException | RuntimeException unsupported) {
            return false;
        }
    }

    @Override
    public Connection connection() throws SQLException {
        Connection connection = Objects.requireNonNull(deciding).connection();
        SpringCommits.requireNoLostWrite(connection);
        return connection;
    }

    @Override
    public void expectMarker(CommitCheck check) {
        if (!(check.framework() instanceof SpringCommits commits && isOn(commits.database()))) {
            throw new IllegalStateException("the database transaction " + status.getTransactionName()
                    + " cannot decide a"
                    + " global transaction, because it is not on the fence's database. Use the transaction manager of that"
                    + " database, or set holdfast.branches.messages.fence to a fence on the same DataSource");
        }
        if (deciding == null) {
            Connection connection = holder.getConnection();

            deciding = new Deciding(connection, new CommittingProcedures(connection));
            observeSession(false);
            MyBatisBatches.register();
            MyBatisCaches.register(false);
            FailedCommits.arm();
            if (!(database instanceof SmartDataSource)) {
                holder.requested();
                BoundConnections.replace(holder, DecidingConnection.of(connection, this));
            }
        }
    }

    private void observeSession(boolean isFlushed) {
        if (Library.HIBERNATE.isPresent()) {
            Connection own = Objects.requireNonNull(holder.getConnectionHandle()).getConnection();
            restoreSession = SessionConnections.replace(own, DecidingConnection.of(own, this), isFlushed);
        }
    }

    /** @param databases all data sources of the application */
    public void checkOtherConnections(Supplier<List<DataSource>> databases) {
        if (others == null) {
            others = OtherConnections.check(this, databases.get());
        }
    }

    @Override
    public void wroteMarker() {
        previous.afterOwnWrite();
    }

    @Override
    public void afterwards(FollowUp work) {
        followUps.add(work);
    }

    @Override
    public void report(UnknownCommit commit) {
        unknown = commit;
    }

    /** Called when a {@code @Transactional} method throws. Its rollback rules would otherwise lead to a commit, whose veto hides the exception. */
    static void rollBackIfCancelled() {
        DatabaseTransaction transaction = current();
        if (transaction != null && transaction.members.stream().anyMatch(Member::preventsCommit)) {
            try {
                TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
            } catch (NoTransactionException ofTemplate) {
                // A template rolls back after any exception.
            }
        }
    }

    /** Called after all synchronizations, immediately before the commit. */
    static void prepare(TransactionExecution committing) {
        DatabaseTransaction transaction = current();
        if (transaction != null && transaction.status.equals(committing)) {
            transaction.prepare();
        }
    }

    private void prepare() {

        if (!members.isEmpty()) {
            members.stream().filter(Member::preventsCommit).forEach(Member::verify);
            if (decides() && Library.HIBERNATE.isPresent()) {
                UnflushedChanges.requireNoneInManualMode();
            }
            runQueued();
            if (deciding != null) {
                orm.verify();
            }
            SpringTransactions.refuseRollbackOnly(status.isRollbackOnly(), "a caller");
            connected();
            // The statement of one member can enlist the checks that other threads have queued.
            for (int i = 0; i < members.size(); i++) {
                members.get(i).verify();
            }
            members.forEach(Member::prepare);
        }
        phase = Phase.COMMITTING;
        // A later listener could still change entities.
        boolean skipsFlush = deciding != null && !members.isEmpty()
                && manager instanceof ConfigurableTransactionManager known
                && TransactionGuard.isLastBeforeCommit(known);
        if (!skipsFlush && !members.isEmpty() && Library.HIBERNATE.isPresent()) {
            FlushedEntities.afterLastFlush();
        }
        if (deciding != null) {
            observeSession(skipsFlush);
        }
    }

    /** Called when the manager has finished, whatever the outcome. */
    static void requireKnownOutcome(TransactionExecution ended, @Nullable Throwable failure) {
        DatabaseTransaction transaction = IN_DOUBT.get();
        if (transaction != null && transaction.status.equals(ended)) {
            IN_DOUBT.remove();
            if (transaction.inconsistency != null) {
                throw transaction.inconsistency;
            }
            UnknownCommit commit = Objects.requireNonNull(transaction.unknown);
            UnknownOutcomeException exception = new UnknownOutcomeException(commit.gid(),
                    "the database did not acknowledge the"
                            + " commit. The branches are confirmed if it took effect: query your data or the status of "
                            + commit.gid() + " later",
                    failure);
            TransactionBoundary.noteUnknown(commit, exception);
            throw exception;
        }
    }

    /** Before other callbacks can use the connection or throw. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void savepoint(Object savepoint) {

        if (!members.isEmpty()) {
            savepoints.put(savepoint, members.size());
        }
    }

    @Override
    public void savepointRollback(Object savepoint) {
        returnsToSavepoint();
        end(Math.min(savepoints.getOrDefault(savepoint, 0), members.size()), Ending.ROLLED_BACK);
        // The rest of the transaction may need the reservations.
        runFollowUps(work -> work.run(false));
    }

    @Override
    public void beforeCommit(boolean isReadOnly) {
        members.forEach(Member::committing);
    }

    @Override
    public void beforeCompletion() {
        // Hibernate returns to auto-commit mode after a rollback.
        restoreSession.run();
        if (!members.isEmpty()) {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCompletion(int outcome) {
                    if (unknown != null || inconsistency != null) {
                        IN_DOUBT.set(DatabaseTransaction.this);
                    }
                    runFollowUps(work -> TransactionBoundary.afterRelease(work, conflict -> {
                        inconsistency = conflict;
                        IN_DOUBT.set(DatabaseTransaction.this);
                    }));
                }
            });
        }
    }

    @Override
    public void afterCommit() {
        restoreSession.run();
        phase = Phase.ENDED;
        end(0, Ending.COMMITTED);
        if (decides() && !followUps.isEmpty()) {
            PendingConfirms pending = PendingConfirms.begin();
            rememberEntities();
            followUps.add(mayWait -> {
                try {
                    rememberEntities();
                } finally {
                    pending.end();
                }
            });
        }
    }

    private static void rememberEntities() {
        if (Library.HIBERNATE.isPresent()) {
            DetachedEntities.rememberThoseOfThread();
        }
    }

    /** Spring also reports a rollback after a commit whose response was lost. */
    @Override
    public void afterCompletion(int outcome) {
        restoreSession.run();
        Ending ending = outcome == STATUS_COMMITTED
                ? Ending.COMMITTED
                : phase == Phase.COMMITTING ? Ending.IN_DOUBT : Ending.ROLLED_BACK;
        phase = Phase.ENDED;
        if (ending == Ending.ROLLED_BACK && outcome == STATUS_ROLLED_BACK) {
            try {
                members.forEach(Member::verifyRolledBack);
            } catch (IllegalStateException e) {
                inconsistency = e;
            }
        }
        end(0, ending);
    }

    private void end(int first, Ending ending) {
        List<Member> tail = members.subList(first, members.size());
        List<Member> ended = List.copyOf(tail);
        tail.clear();
        ended.forEach(member -> member.ended(ending));
    }

    private void runFollowUps(Consumer<FollowUp> runner) {
        List<FollowUp> due = List.copyOf(followUps);
        followUps.clear();
        due.forEach(runner);
    }
}
