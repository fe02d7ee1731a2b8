package io.holdfast.fence.internal.connection;

import io.holdfast.fence.internal.dialect.CommittingStatements;
import io.holdfast.fence.internal.dialect.ShardedConnections;
import io.holdfast.fence.internal.dialect.SqlDialect;
import io.holdfast.fence.internal.jdbc.Proxies;
import io.holdfast.fence.internal.jdbc.Sql;
import io.holdfast.fence.internal.routing.RouteSwitchCheck;
import io.holdfast.fence.internal.vendor.ShardingSphere;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The connection of a branch as its business method sees it. Only the fence commits: {@code commit}, {@code setAutoCommit} and {@code
 * close} have no effect, and statements that commit are refused before they run. Subclasses add the rules of their transaction. Belongs
 * to one thread.
 */
public class GuardedConnection implements InvocationHandler {

    private final Connection connection;
    private final Consumer<String> beforeStatement;
    /** The fence row proves nothing about another shard, unless a rollback there removes it too. PostgreSQL refuses the commit instead. */
    private final boolean rollsBackAllShards;

    protected GuardedConnection(Connection connection, Consumer<String> beforeStatement) throws SQLException {
        this.connection = connection;
        this.beforeStatement = beforeStatement;
        rollsBackAllShards = ShardingSphere.isSharded(connection) && SqlDialect.of(connection) != SqlDialect.POSTGRESQL;
    }

    protected GuardedConnection(Connection connection) throws SQLException {
        this(connection, sql -> {
        });
    }

    /** @param beforeStatement may refuse a statement by throwing */
    public static Connection of(Connection connection, Consumer<String> beforeStatement) throws SQLException {
        return Proxies.of(Connection.class, new GuardedConnection(connection, beforeStatement));
    }

    @Override
    public final @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
        return switch (method.getName()) {
            case "equals" -> Proxies.standsFor(proxy, connection, arguments);
            case "hashCode" -> System.identityHashCode(proxy);
            case "toString" -> "the connection of a branch over " + connection;
            case "setAutoCommit" -> null;
            default -> onConnection(method, arguments);
        };
    }

    /** Handles a method of the connection. */
    protected @Nullable Object onConnection(Method method, Object @Nullable [] arguments) throws Throwable {
        return switch (method.getName()) {
            case "commit", "close" -> null;
            case "prepareStatement", "prepareCall" -> {
                String sql = (String) Objects.requireNonNull(arguments)[0];
                accept(sql);
                Object prepared = forward(connection, method, arguments);
                yield observesStatements() ? observed(prepared, method.getReturnType(), sql) : prepared;
            }
            case "createStatement" -> observed(forward(connection, method, arguments), Statement.class, null);
            case "setSavepoint", "rollback" -> counted(forward(connection, method, arguments), arguments);
            default -> forward(connection, method, arguments);
        };
    }

    /** Whether prepared statements need a proxy. A mapper may execute one again after the application has selected another database. */
    protected boolean observesStatements() {
        return rollsBackAllShards || RouteSwitchCheck.current() != null || UpdateCounts.current() != null;
    }

    /** Sees each new SQL text before the driver gets it. */
    protected void accept(String sql) throws SQLException {
        requireSameDatabase(sql);
        CommittingStatements.refuse(connection, sql);
    }

    /** Calls a method of the underlying connection, or of one of its statements. */
    protected @Nullable Object forward(Object target, Method method, Object @Nullable [] arguments) throws Throwable {
        try {
            return Proxies.forward(target, method, arguments);
        } catch (SQLException error) {
            if (rollsBackAllShards && ShardedConnections.hasRolledBackShard(connection, error)) {
                Sql.undo(error, connection::rollback);
            }
            throw error;
        }
    }

    private void requireSameDatabase(String sql) {
        beforeStatement.accept(sql);
        RouteSwitchCheck route = RouteSwitchCheck.current();
        if (route != null) {
            route.beforeStatement(sql);
        }
    }

    private static @Nullable Object counted(@Nullable Object savepoint, Object @Nullable [] arguments) {
        UpdateCounts counts = UpdateCounts.current();
        if (counts != null && savepoint != null) {
            counts.savepoint(savepoint);
        } else if (counts != null && arguments != null) {
            counts.rolledBackTo(arguments[0]);
        }
        return savepoint;
    }

    /** @param prepared the SQL of a prepared statement */
    private Object observed(@Nullable Object statement, Class<?> type, @Nullable String prepared) {
        Statement target = (Statement) Objects.requireNonNull(statement);
        return Proxies.of(type, (proxy, method, arguments) -> {
            String name = method.getName();
            if (name.equals("equals")) {
                return Proxies.standsFor(proxy, target, arguments);
            }
            // A batch was checked when it was added, and may be flushed at any time.
            if (name.equals("addBatch") || name.startsWith("execute") && !name.endsWith("Batch")) {
                if (prepared != null) {
                    requireSameDatabase(prepared);
                } else if (arguments != null && arguments[0] instanceof String sql) {
                    accept(sql);
                }
            }
            Object result = onStatement(target, method, arguments);
            // With a fetch size the error may arrive among the rows.
            return rollsBackAllShards && result instanceof ResultSet rows && target.getFetchSize() != 0
                    ? observed(rows)
                    : result;
        });
    }

    private ResultSet observed(ResultSet rows) {
        return Proxies.of(ResultSet.class, (proxy, method, arguments) -> method.getName().equals("equals")
                ? Proxies.standsFor(proxy, rows, arguments)
                : forward(rows, method, arguments));
    }

    private @Nullable Object onStatement(Statement target, Method method, Object @Nullable [] arguments)
            throws Throwable {
        UpdateCounts counts = UpdateCounts.current();
        if (counts == null) {
            return forward(target, method, arguments);
        }
        counts.sawStatement();
        try {
            Object result = forward(target, method, arguments);
            UpdateCounts.reportedBy(method, result).forEach(counts::counted);
            return result;
        } catch (Throwable failure) {
            counts.failed();
            throw failure;
        }
    }
}
