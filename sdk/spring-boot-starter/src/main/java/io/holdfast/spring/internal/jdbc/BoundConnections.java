package io.holdfast.spring.internal.jdbc;

import java.lang.reflect.Field;
import java.sql.Connection;
import java.util.Objects;
import java.util.function.Consumer;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.SimpleConnectionHandle;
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
    private static final Field REFERENCES = Objects
            .requireNonNull(ReflectionUtils.findField(ConnectionHolder.class, "referenceCount"));

    static {
        ReflectionUtils.makeAccessible(REFERENCES);
        ReflectionUtils.makeAccessible(ACTIVE);
        ReflectionUtils.makeAccessible(HANDLE);
        ReflectionUtils.makeAccessible(CONNECTION);
    }

    private BoundConnections() {
    }

    /** Whether a transaction manager has bound a connection to this thread. It does so until the last listener has returned. */
    public static boolean isHeldByManager() {
        return TransactionSynchronizationManager.getResourceMap().values().stream()
                .anyMatch(resource -> resource instanceof ConnectionHolder holder
                        && (!holder.isSynchronizedWithTransaction()
                                || Boolean.TRUE.equals(ReflectionUtils.getField(ACTIVE, holder))));
    }

    /** How many users have requested its connection and not released it. */
    public static int references(ConnectionHolder holder) {
        return (Integer) Objects.requireNonNull(ReflectionUtils.getField(REFERENCES, holder));
    }

    /** The holder of a JPA transaction manager then asks its session again. */
    public static void forget(ConnectionHolder holder) {
        ReflectionUtils.setField(CONNECTION, holder, null);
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
}
