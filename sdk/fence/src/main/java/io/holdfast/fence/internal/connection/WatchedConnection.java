package io.holdfast.fence.internal.connection;

import io.holdfast.fence.internal.dialect.SqlDialect;
import io.holdfast.fence.internal.jdbc.Proxies;
import io.holdfast.fence.internal.vendor.DriverState;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Array;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.OptionalLong;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Shows a {@link WatchedTransaction} every use of its connection, and of the statements, results and metadata that lead back to it. Query
 * timeouts go to the {@link StatementWatchdog}. Belongs to one thread.
 */
public final class WatchedConnection implements InvocationHandler {

    /** Another data source may hand out the same connection twice, or replace its session. */
    private static final String POOL = "com.zaxxer.hikari.HikariDataSource";

    private final Connection pooled;
    private final WatchedTransaction transaction;
    private final OptionalLong deadlineNanos;

    private WatchedConnection(Connection pooled, WatchedTransaction transaction, OptionalLong deadlineNanos) {
        this.pooled = pooled;
        this.transaction = transaction;
        this.deadlineNanos = deadlineNanos;
    }

    /** Whether the connection comes straight from HikariCP and the PostgreSQL driver. */
    public static boolean supports(DataSource source, Connection pooled) throws SQLException {
        return source.getClass().getName().equals(POOL)
                && pooled.getClass().getName().startsWith("com.zaxxer.hikari.")
                && DriverState.isDriver(pooled.unwrap(Connection.class));
    }

    /** For one transaction on a supported connection. All further use, including the commit, must go through the result. */
    public static Connection around(Connection pooled) {
        return new WatchedConnection(pooled, new WatchedTransaction(pooled), OptionalLong.empty()).proxy();
    }

    /** Null for any other object, including a wrapper of a watched connection. */
    static @Nullable WatchedConnection of(@Nullable Object connection) {
        return connection instanceof Proxy
                && Proxy.getInvocationHandler(connection) instanceof WatchedConnection watched
                        ? watched
                        : null;
    }

    WatchedTransaction transaction() {
        return transaction;
    }

    /** Has the effect of a {@link TimedConnection}, without a second layer. */
    Connection until(long deadlineNanos) {
        return new WatchedConnection(pooled, transaction, OptionalLong.of(deadlineNanos)).proxy();
    }

    private Connection proxy() {
        return Proxies.of(SqlDialect.PostgresConnection.class, this);
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
        String name = method.getName();
        Object first = arguments == null ? null : arguments[0];
        switch (name) {
            case "equals" -> {
                WatchedConnection other = of(first);
                return pooled.equals(other == null ? first : other.pooled);
            }
            case "commit" -> {
                transaction.commit();
                return null;
            }
            case "rollback" -> {
                if (arguments == null) {
                    transaction.rollBack();
                    return null;
                }
                transaction.escape();
            }
            case "setAutoCommit" -> {
                if (Boolean.TRUE.equals(first)) {
                    transaction.escape();
                }
            }
            case "prepareStatement" -> transaction.beforeStatement(String.valueOf(first));
            case "createStatement", "createArrayOf", "clearWarnings", "hashCode", "toString" -> {
                // These run no SQL.
            }
            default -> {
                if (!name.startsWith("get") && !name.startsWith("is")) {
                    transaction.escape();
                }
            }
        }
        Object result = Proxies.forward(pooled, method, arguments);
        if (result == null || !(result instanceof Statement || name.equals("getMetaData"))) {
            return result;
        }
        Object child = Proxies.of(method.getReturnType(), new Child(result, proxy, proxy));
        if (deadlineNanos.isPresent() && child instanceof Statement statement) {
            TimedConnection.limit(statement, deadlineNanos.getAsLong());
        }
        return child;
    }

    /** A statement, a result set, or the metadata of the database. */
    private final class Child implements InvocationHandler {

        private final Object target;
        private final Object parent;
        private final Object connection;
        private int timeoutSeconds;

        Child(Object target, Object parent, Object connection) {
            this.target = target;
            this.parent = parent;
            this.connection = connection;
        }

        @Override
        public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
            String name = method.getName();
            Object first = arguments == null ? null : arguments[0];
            boolean executes = name.startsWith("execute");
            if (first instanceof String sql && (executes || name.equals("addBatch"))) {
                transaction.beforeStatement(sql);
            } else if (name.equals("setQueryTimeout") && first instanceof Integer seconds && seconds >= 0) {
                ((Statement) target).setQueryTimeout(0);
                timeoutSeconds = seconds;
                return null;
            } else if (name.equals("unwrap")) {
                escape();
            }
            Object result = executes && timeoutSeconds > 0
                    ? execute(method, arguments)
                    : Proxies.forward(target, method, arguments);
            return switch (name) {
                case "equals" -> Proxies.standsFor(proxy, target, arguments);
                case "getQueryTimeout" -> timeoutSeconds > 0 ? Integer.valueOf(timeoutSeconds) : result;
                case "getConnection" -> connection;
                case "getStatement" -> parent instanceof Statement ? parent : handOut(result, method, proxy);
                default -> handOut(result, method, proxy);
            };
        }

        private @Nullable Object execute(Method method, Object @Nullable [] arguments) throws Throwable {
            StatementWatchdog.Execution execution = StatementWatchdog.watch((Statement) target, timeoutSeconds);
            try {
                return Proxies.forward(target, method, arguments);
            } finally {
                execution.end();
            }
        }

        private @Nullable Object handOut(@Nullable Object result, Method method, Object proxy) throws SQLException {
            if (result == null || method.getReturnType().isPrimitive()) {
                return result;
            }
            if (method.getReturnType() == ResultSet.class) {
                return Proxies.of(ResultSet.class, new Child(result, proxy, connection));
            }
            // An array has a result set, and that has a statement.
            if (result instanceof Array || result instanceof ResultSet || result instanceof Statement) {
                escape();
            }
            return result;
        }

        /** The driver takes over the timeout, because its statement may now be executed directly. */
        private void escape() throws SQLException {
            transaction.escape();
            if (timeoutSeconds > 0) {
                ((Statement) target).setQueryTimeout(timeoutSeconds);
                timeoutSeconds = 0;
            }
        }
    }
}
