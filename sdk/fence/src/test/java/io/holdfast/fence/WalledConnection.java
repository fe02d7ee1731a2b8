package io.holdfast.fence;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

/** What a pool with a firewall for SQL hands out. By default Druid's lets no savepoint pass in SQL, but the way back to one. */
final class WalledConnection {
    private interface Change {
        Object of(String method, Object[] arguments, Object result) throws SQLException;
    }

    private WalledConnection() {
    }

    static Connection of(Connection connection) {
        return proxy(Connection.class, connection, (method, arguments, result) -> result instanceof Statement statement
                && method.equals("createStatement") ? walled(statement) : result);
    }

    private static Statement walled(Statement statement) {
        return proxy(Statement.class, statement, (method, arguments, result) -> result);
    }

    private static <T> T proxy(Class<T> type, T target, Change change) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type},
                (proxy, method, arguments) -> {
                    if (method.getName().equals("execute")
                            && ((String) arguments[0]).matches("(release )?savepoint .*")) {
                        throw new SQLException("not allowed: " + arguments[0]);
                    }
                    try {
                        return change.of(method.getName(), arguments, method.invoke(target, arguments));
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }
}
