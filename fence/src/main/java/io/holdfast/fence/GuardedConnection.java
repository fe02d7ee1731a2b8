package io.holdfast.fence;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The connection of a branch as its business method sees it. Only the fence commits: {@code commit}, {@code setAutoCommit} and {@code close}
 * have no effect, and statements that commit are refused before they run. For Holdfast's own modules. Belongs to one thread.
 */
public final class GuardedConnection implements InvocationHandler {

    private static final String PREFIX = "(?is)(?:\\s++|--[^\\n]*+\\n|/\\*.*?\\*/)*+";
    private static final Pattern COMMITS = Pattern.compile(PREFIX + "(commit|end)\\b");
    /** MariaDB, MySQL and H2 also commit before these. */
    private static final Pattern COMMITS_IMPLICITLY = Pattern.compile(PREFIX
            + "(commit|alter|rename|truncate|grant|revoke|flush|optimize|repair|start\\s+transaction|lock\\s+tables?"
            + "|(?:analyze|check)\\s+table|begin(?!\\s+not\\s+atomic)|set\\s+(?:session\\s+|@@(?:session\\.)?)?autocommit"
            + "|(?:create|drop)(?!\\s+(?:or\\s+replace\\s+|local\\s+)?temporary|\\s+prepare))\\b");

    private final Connection connection;
    private final Pattern commits;
    private final Consumer<String> beforeStatement;

    private GuardedConnection(Connection connection, Pattern commits, Consumer<String> beforeStatement) {
        this.connection = connection;
        this.commits = commits;
        this.beforeStatement = beforeStatement;
    }

    /** @param beforeStatement gets the SQL of each statement, and may refuse it by throwing */
    public static Connection of(Connection connection, Consumer<String> beforeStatement) throws SQLException {
        return TimedConnection.proxy(new GuardedConnection(connection,
                Dialect.of(connection) == Dialect.POSTGRESQL ? COMMITS : COMMITS_IMPLICITLY, beforeStatement));
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a proxy equals itself only
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
        switch (method.getName()) {
            case "equals" :
                return arguments != null && proxy == arguments[0];
            case "hashCode" :
                return System.identityHashCode(proxy);
            case "commit", "setAutoCommit", "close" :
                return null;
            case "prepareStatement", "prepareCall" :
                check(arguments);
                break;
            case "createStatement" :
                return guarded(TimedConnection.call(connection, method, arguments));
            default :
                break;
        }
        return TimedConnection.call(connection, method, arguments);
    }

    private Object guarded(@Nullable Object statement) {
        return Proxy.newProxyInstance(GuardedConnection.class.getClassLoader(), new Class<?>[]{Statement.class},
                (proxy, method, arguments) -> {
                    if (method.getName().startsWith("execute") || method.getName().equals("addBatch")) {
                        check(arguments);
                    }
                    try {
                        return method.invoke(statement, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause() == null ? e : e.getCause();
                    }
                });
    }

    private void check(Object @Nullable [] arguments) {
        if (arguments != null && arguments[0] instanceof String sql) {
            beforeStatement.accept(sql);
            Matcher keyword = commits.matcher(sql);
            if (keyword.lookingAt()) {
                throw new IllegalStateException("the statement \"" + keyword.group(1)
                        + "\" would commit the transaction"
                        + " of a branch before its method has completed. Run it outside the branch; use delete instead"
                        + " of truncate");
            }
        }
    }
}
