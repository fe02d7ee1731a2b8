package io.holdfast.spring.internal.transaction;

import io.holdfast.client.internal.caller.Refusals;
import io.holdfast.fence.Fence;
import io.holdfast.fence.internal.CallerConnection;
import io.holdfast.fence.internal.IntentFence;
import io.holdfast.fence.internal.TransactionalFence;
import io.holdfast.fence.internal.routing.Routes;
import io.holdfast.fence.internal.routing.RoutingDataSource;
import io.holdfast.spring.internal.check.SecondConnectionCheck;
import io.holdfast.spring.internal.jdbc.BoundConnections;
import io.holdfast.spring.internal.jdbc.ReadingConnection;
import io.holdfast.spring.internal.jdbc.WritingFunctions;
import io.holdfast.spring.internal.jpa.OpenSessions;
import io.holdfast.spring.internal.settings.Library;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * A Try in this application whose caller has a database transaction open. It either runs in that transaction, or takes no connection from
 * its pool: callers that each wait for a second connection would deadlock. For the thread of the caller.
 */
public final class LocalTry {

    private static final ThreadLocal<@Nullable LocalTry> CURRENT = new ThreadLocal<>();

    private final Fence fence;
    private final Map<DataSource, ConnectionHolder> held = new LinkedHashMap<>();
    private @Nullable JoiningTransactions joining;
    private boolean isOnOtherTarget;
    private Set<Object> lockedByCaller = Set.of();

    private LocalTry(Fence fence) {
        this.fence = fence;
        TransactionSynchronizationManager.getResourceMap().forEach((key, resource) -> {
            if (key instanceof DataSource database && resource instanceof ConnectionHolder holder
                    && BoundConnections.isHeldByManager(database)) {
                held.put(database, holder);
            }
        });
    }

    /** @param remaining until the deadline of the global transaction */
    public static <T extends @Nullable Object> T run(Fence fence, Duration remaining, Callable<T> work)
            throws Exception {
        LocalTry outer = CURRENT.get();
        LocalTry call = new LocalTry(fence);
        CURRENT.set(call);
        try {
            return CallerConnection.whileHeld(() -> call.run(remaining, work));
        } finally {
            CURRENT.set(outer);
        }
    }

    private <T extends @Nullable Object> T run(Duration remaining, Callable<T> work) throws Exception {
        DataSource database = CallerConnection.databaseOf(fence);
        if (database == null || !isHeld(database)
                || fence instanceof IntentFence && CallerConnection.canBypass(database)) {
            return beside(work);
        }
        DatabaseTransaction caller = DatabaseTransaction.current();
        if (caller == null || !caller.isOn(database)) {
            throw secondConnection("it is called in a transaction that is read-only, or of another transaction manager",
                    "Use a read-write transaction on the database of the branch");
        }
        if (!(fence instanceof TransactionalFence local && local.isManaged())) {
            throw secondConnection("it has a separate transaction under the " + fence.kind() + " fence",
                    "Use the local fence, or a Fence bean with its own pool");
        }

        joining = new JoiningTransactions(caller, local, remaining);
        return caller.runBranch(() -> {
            lockedByCaller = Library.HIBERNATE.isPresent() ? OpenSessions.lockedEntities() : Set.of();
            return work.call();
        });
    }

    private boolean isHeld(DataSource database) {
        return held.keySet().stream().anyMatch(one -> OtherDatabases.isSame(one, database));
    }

    /** JDBC queries share the connection of the caller. Any other use of its database is refused. */
    private <T extends @Nullable Object> T beside(Callable<T> work) throws Exception {
        DatabaseTransaction caller = DatabaseTransaction.current();
        if (caller != null) {
            caller.runQueuedAroundTry();
        }
        Map<Object, Object> substitutes = new LinkedHashMap<>(
                Library.MYBATIS_SPRING.isPresent() ? MyBatisCaches.sessionsOn(this::isHeld) : Map.of());
        held.forEach((database, holder) -> {
            ConnectionHolder reading = new ConnectionHolder(
                    new ReadingConnection(() -> lend(database, holder), LocalTry::separateAccess).handle());
            reading.setSynchronizedWithTransaction(true);
            substitutes.put(database, reading);
        });
        if (Library.JPA.isPresent()) {
            substitutes.putAll(EntityTransactions.refusing(LocalTry::separateAccess));
        }
        return ThreadResources.without(() -> {
            boolean isReadOnly = TransactionSynchronizationManager.isCurrentTransactionReadOnly();
            String name = TransactionSynchronizationManager.getCurrentTransactionName();
            Integer isolation = TransactionSynchronizationManager.getCurrentTransactionIsolationLevel();
            TransactionSynchronizationManager.clear();
            substitutes.forEach(TransactionSynchronizationManager::bindResource);
            try {
                return work.call();
            } finally {
                substitutes.keySet().forEach(TransactionSynchronizationManager::unbindResourceIfPossible);
                TransactionSynchronizationManager.setActualTransactionActive(true);
                TransactionSynchronizationManager.setCurrentTransactionReadOnly(isReadOnly);
                TransactionSynchronizationManager.setCurrentTransactionName(name);
                TransactionSynchronizationManager.setCurrentTransactionIsolationLevel(isolation);
            }
        });
    }

    /** The coordinator has recorded the selected target for Confirm and Cancel, so the Try must not read another one. */
    private Connection lend(DataSource database, ConnectionHolder holder) {
        DataSource ofFence = CallerConnection.databaseOf(fence);
        Routes routes = ofFence != null && OtherDatabases.isSame(database, ofFence) ? Routes.of(fence) : null;
        try {
            if (routes != null && routes.isSelectable()
                    && !routes.routeOf(holder.getConnection()).equals(routes.current())) {
                throw secondConnection(
                        "it queries another target of the routing data source than that of the caller's transaction",
                        "Keep the caller's target selected");
            }
        } catch (SQLException e) {
            throw new UncategorizedSQLException("Cannot determine the database of the caller", null, e);
        }
        return holder.getConnection();
    }

    /** The manager for the fence that is about to begin its transaction on this thread; null if it needs one of its own. */
    static @Nullable JoiningTransactions joining() throws SQLException {
        LocalTry call = CURRENT.get();
        if (call == null || call.joining == null) {
            return null;
        }
        boolean joins = CallerConnection.isUsedBy(call.fence);
        call.isOnOtherTarget = !joins && CallerConnection.databaseOf(call.fence) instanceof RoutingDataSource;
        return joins ? call.joining : null;
    }

    /** Whether the Try of this thread shares the transaction and the sessions of its caller. */
    public static boolean isJoining() {
        LocalTry call = CURRENT.get();
        return call != null && call.joining != null && !call.isOnOtherTarget;
    }

    public static boolean isRunning() {
        return CURRENT.get() != null;
    }

    /** The MyBatis session of the caller keeps a connection that nothing else observes. */
    public static void beforeMapperStatement(DataSource database, String sql, Connection connection) {
        if (isJoining()) {
            CalledTransactions.beforeStatement(sql);
        } else if (WritingFunctions.mayChangeData(sql, connection)) {
            requireOtherPool(database);
        } else {
            LocalTry call = CURRENT.get();
            ConnectionHolder holder = call == null || call.isOnOtherTarget ? null : call.held.get(database);
            if (call != null && holder != null) {
                call.lend(database, holder);
            }
        }
    }

    public static boolean isLockedByCaller(Object entity) {
        LocalTry call = CURRENT.get();
        return call != null && call.lockedByCaller.contains(entity);
    }

    /** Called before a manager takes a connection. */
    static void requireOtherPool(@Nullable DataSource database) {
        if (isPoolOfCaller(database)) {
            throw separateAccess();
        }
    }

    /** Called before the method of a Try runs. */
    public static void requireOtherPools(List<SecondConnectionCheck.Use> uses) {
        uses.stream().filter(use -> isPoolOfCaller(use.database())).findFirst().ifPresent(use -> {
            throw secondConnection(use.reason(),
                    "Run those statements on the thread and in the transaction of the Try, for example through"
                            + " JdbcTemplate. If that code never runs here, set holdfast.checks=P10");
        });
    }

    private static boolean isPoolOfCaller(@Nullable DataSource database) {
        LocalTry call = CURRENT.get();
        return call != null && !call.isOnOtherTarget && database != null && call.isHeld(database);
    }

    private static IllegalStateException separateAccess() {
        return secondConnection("it uses the database of its caller outside the caller's transaction",
                "Move that work into the caller, or into a branch with the local fence and the caller's transaction manager, without REQUIRES_NEW");
    }

    public static IllegalStateException secondConnection(String reason, String advice) {
        return Refusals.lasting(new IllegalStateException(
                "this Try needs a second connection while its caller holds one, because " + reason
                        + ". Concurrent callers would exhaust the pool. " + advice
                        + ", or remove @Transactional from the caller"));
    }
}
