package io.holdfast.spring.internal.transaction;

import io.holdfast.client.TransactionContext;
import io.holdfast.client.internal.propagation.CurrentScope;
import io.holdfast.fence.Fence;
import io.holdfast.fence.internal.BatchFence;
import io.holdfast.spring.internal.jdbc.ReadingConnection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.core.InfrastructureProxy;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Keeps a branch from writing to databases beside that of its fence: a crash between two commits would leave half of it. JdbcTemplate and
 * MyBatis get connections that only read; transactions that write are refused before they begin. Belongs to the thread of a branch.
 */
final class OtherDatabases implements TransactionSynchronization, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(OtherDatabases.class);

    private final DataSource fenced;
    private final List<ReadingConnection> connections = new ArrayList<>();
    private final Map<DataSource, ConnectionHolder> holders = new LinkedHashMap<>();
    private final SecondTransaction second;
    private boolean isSuspended;
    private boolean isClosed;

    private OtherDatabases(DataSource fenced, SecondTransaction second) {
        this.fenced = fenced;
        this.second = second;
    }

    /** Refuses writes to the others until it is closed. Call it in the transaction of the fence. */
    static OtherDatabases closed(DataSource fenced, List<DataSource> others, SecondTransaction second) {
        OtherDatabases closed = new OtherDatabases(fenced, second);
        for (DataSource other : others) {
            if (!TransactionSynchronizationManager.hasResource(other)) {
                ReadingConnection connection = new ReadingConnection(() -> {
                    BatchFence.beforeOtherConnection();
                    return other.getConnection();
                }, OtherDatabases::refusal);
                closed.connections.add(connection);
                ConnectionHolder holder = new ConnectionHolder(connection.handle());
                // A transaction that reads then takes a connection of its own instead of this one.
                holder.setSynchronizedWithTransaction(true);
                closed.holders.put(other, holder);
            }
        }
        if (second != SecondTransaction.ALLOWED) {
            CurrentScope.requireAtomicity();
        }
        TransactionSynchronizationManager.bindResource(OtherDatabases.class, closed);
        closed.resume();
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.registerSynchronization(closed);
        }
        return closed;
    }

    /** Refuses a transaction that would write beside the fence of the branch that runs. */
    static void requireFenced(TransactionManager manager) {
        if (TransactionSynchronizationManager.getResource(OtherDatabases.class) instanceof OtherDatabases closed) {
            DataSource database = TransactionGuard.databaseOf(manager);
            if (database != null && !sharesTransaction(database, closed.fenced)) {
                throw refusal();
            }
            if (closed.isSuspended) {
                closed.second.requireAllowed();
            }
        }
    }

    /** Runs an operation that may not write to the database of its fence either. The transaction itself has to write the fence row. */
    static <T extends @Nullable Object> T readOnly(Callable<T> operation) throws Exception {
        if (!(TransactionSynchronizationManager.getResource(OtherDatabases.class) instanceof OtherDatabases closed
                && TransactionSynchronizationManager.getResource(closed.fenced) instanceof ConnectionHolder writing)) {
            return operation.call();
        }
        ConnectionHolder reading = new ConnectionHolder(new ReadingConnection(writing::getConnection,
                () -> new IllegalStateException("branch " + TransactionContext.current().branch() + " writes in an"
                        + " operation that is @Transactional(readOnly = true). Remove readOnly from it"))
                .handle(), true);
        reading.setSynchronizedWithTransaction(true);
        if (writing.hasTimeout()) {
            reading.setTimeoutInMillis(writing.getTimeToLiveInMillis());
        }
        TransactionSynchronizationManager.unbindResource(closed.fenced);
        TransactionSynchronizationManager.bindResource(closed.fenced, reading);
        try {
            return operation.call();
        } finally {
            TransactionSynchronizationManager.unbindResource(closed.fenced);
            TransactionSynchronizationManager.bindResource(closed.fenced, writing);
            if (reading.isRollbackOnly()) {
                writing.setRollbackOnly();
            }
        }
    }

    /**
     * Whether the connections of a data source are those of the transaction on the fenced one. Spring binds them by data source, so the same
     * database is not enough: a router and its target have separate transactions.
     */
    static boolean sharesTransaction(DataSource other, DataSource fenced) {
        return other.equals(fenced) || (joins(other) || joins(fenced)) && isSame(other, fenced);
    }

    private static boolean joins(DataSource wrapper) {
        return wrapper instanceof TransactionAwareDataSourceProxy || wrapper instanceof InfrastructureProxy
                || wrapper instanceof ScopedObject
                || wrapper.getClass().getPackageName().equals(Fence.class.getPackageName());
    }

    /** Whether they are one, or one of them wraps the other. */
    static boolean isSame(DataSource one, DataSource other) {
        return wraps(one, other) || wraps(other, one);
    }

    private static boolean wraps(DataSource outer, DataSource inner) {
        try {
            return outer.equals(inner)
                    || outer.isWrapperFor(inner.getClass()) && inner.equals(outer.unwrap(inner.getClass()));
        } catch (SQLException e) {
            return false;
        }
    }

    static IllegalStateException refusal() {
        return new IllegalStateException("branch " + TransactionContext.current().branch()
                + " writes to a second database, outside the fence's transaction, so a crash could leave a partial"
                + " update. Move that write into its own branch, or set holdfast.branches.NAME.fence=intent. If it"
                + " is the same database, write through the fence's DataSource; with a routing data source, that"
                + " must be the router");
    }

    /** Another transaction begins within the branch. It reads, and has connections of its own. */
    @Override
    public void suspend() {
        isSuspended = true;
        holders.keySet().forEach(TransactionSynchronizationManager::unbindResourceIfPossible);
    }

    @Override
    public void resume() {
        isSuspended = false;
        holders.forEach(TransactionSynchronizationManager::bindResource);
    }

    /** Callbacks before the commit belong to the operation. Those after it do not. */
    @Override
    public void beforeCompletion() {
        close();
    }

    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        suspend();
        holders.clear();
        TransactionSynchronizationManager.unbindResource(OtherDatabases.class);
        for (ReadingConnection connection : connections) {
            try {
                connection.close();
            } catch (SQLException e) {
                LOG.debug("A read-only connection could not be closed", e);
            }
        }
    }
}
