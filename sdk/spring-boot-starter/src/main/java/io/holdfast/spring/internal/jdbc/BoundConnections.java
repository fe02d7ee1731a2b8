package io.holdfast.spring.internal.jdbc;

import java.lang.reflect.Field;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.SimpleConnectionHandle;
import org.springframework.transaction.support.ResourceHolderSupport;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ReflectionUtils;

/** Changes the connection that JdbcTemplate and MyBatis get in an open transaction. */
public final class BoundConnections {

    /** The holder has no public setter, and a second holder would lose its timeout and its rollback-only flag. */
    private static final Field CONNECTION = Objects
            .requireNonNull(ReflectionUtils.findField(ConnectionHolder.class, "currentConnection"));
    private static final Field HANDLE = Objects
            .requireNonNull(ReflectionUtils.findField(ConnectionHolder.class, "connectionHandle"));
    private static final Field ACTIVE = Objects
            .requireNonNull(ReflectionUtils.findField(ConnectionHolder.class, "transactionActive"));

    private static final Field DEADLINE = Objects
            .requireNonNull(ReflectionUtils.findField(ResourceHolderSupport.class, "deadline"));

    static {
        ReflectionUtils.makeAccessible(DEADLINE);
        ReflectionUtils.makeAccessible(ACTIVE);
        ReflectionUtils.makeAccessible(HANDLE);
        ReflectionUtils.makeAccessible(CONNECTION);
    }

    private BoundConnections() {
    }

    /** Whether a transaction manager has bound a connection to this thread. It does so until the last listener has returned. */
    public static boolean isHeldByManager() {
        return TransactionSynchronizationManager.getResourceMap().values().stream()
                .anyMatch(BoundConnections::isOfManager);
    }

    /** The same for one data source. */
    public static boolean isHeldByManager(DataSource database) {
        return isOfManager(TransactionSynchronizationManager.getResource(database));
    }

    /**
     * The auto-commit mode does not tell: a pool may switch it off, and Spring also binds connections that it never commits, when they are
     * used in a transaction on another database. It flags those as synchronized, which the JPA and Hibernate managers do not.
     */
    private static boolean isOfManager(@Nullable Object resource) {
        return resource instanceof ConnectionHolder holder
                && (!holder.isSynchronizedWithTransaction() || isOfJdbcManager(holder));
    }

    public static boolean isHeldByJdbcManager(DataSource database) {
        return TransactionSynchronizationManager.getResource(database) instanceof ConnectionHolder holder
                && isOfJdbcManager(holder);
    }

    private static boolean isOfJdbcManager(ConnectionHolder holder) {
        return Boolean.TRUE.equals(ReflectionUtils.getField(ACTIVE, holder));
    }

    /** Whether a connection of a pool is that of a manager on this thread, which may hold it through wrappers. */
    @SuppressWarnings("ReferenceEquality") // connections are compared by identity
    public static boolean isOfTransaction(Connection pooled) {
        try {
            if (pooled.getAutoCommit()) {
                return false;
            }
            Connection physical = pooled.unwrap(Connection.class);
            for (Object resource : TransactionSynchronizationManager.getResourceMap().values()) {
                Connection held = isOfManager(resource) ? ((ConnectionHolder) resource).getConnection() : null;
                if (held != null && held.isWrapperFor(physical.getClass())
                        && held.unwrap(physical.getClass()) == physical) {
                    return true;
                }
            }
            return false;
        } catch (SQLException e) {
            throw new UncategorizedSQLException("Cannot determine the transaction of a connection", null, e);
        }
    }

    /** The connections of this thread's JDBC transaction managers. The statements of listeners continue in a transaction there. */
    public static Stream<Connection> ofJdbcManagers() {
        return TransactionSynchronizationManager.getResourceMap().values().stream()
                .filter(ConnectionHolder.class::isInstance)
                .map(ConnectionHolder.class::cast).filter(BoundConnections::isOfJdbcManager)
                .map(ConnectionHolder::getConnection);
    }

    /** Null if the holder would have to acquire one. */
    public static @Nullable Connection current(ConnectionHolder holder) {
        return (Connection) ReflectionUtils.getField(CONNECTION, holder);
    }

    /** The holder keeps the replacement while its connection is requested. */
    public static void replace(ConnectionHolder holder, Connection replacement) {
        ReflectionUtils.setField(CONNECTION, holder, replacement);
    }

    /** For a holder of a JDBC transaction manager, which then also commits and closes the replacement. */
    public static void replacePermanently(ConnectionHolder holder, Connection replacement) {
        ReflectionUtils.setField(HANDLE, holder, new SimpleConnectionHandle(replacement));
        replace(holder, replacement);
    }

    /** Shows the SQL of a holder to a listener, until its transaction ends. */
    public static void listen(ConnectionHolder holder, Consumer<String> listener) {
        holder.requested();
        replace(holder, SqlListener.on(holder.getConnection(), listener));
    }

    public static void clearTimeout(ResourceHolderSupport holder) {
        ReflectionUtils.setField(DEADLINE, holder, null);
    }
}
