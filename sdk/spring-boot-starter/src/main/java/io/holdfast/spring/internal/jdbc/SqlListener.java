package io.holdfast.spring.internal.jdbc;

import io.holdfast.fence.internal.TimedConnection;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.Statement;
import java.util.function.Consumer;

/** Shows the SQL of a connection to a listener before it runs. */
public final class SqlListener {

    private SqlListener() {
    }

    public static Connection on(Connection connection, Consumer<String> listener) {
        return on(connection, listener, () -> {
        });
    }

    /** @param ended called after each commit or rollback of a whole transaction */
    public static Connection on(Connection connection, Consumer<String> listener, Runnable ended) {
        return on(Connection.class, connection, listener, ended);
    }

    /** Every method of a connection or statement that takes SQL takes it first. */
    private static <T> T on(Class<T> type, T target, Consumer<String> listener, Runnable ended) {
        return type.cast(Proxy.newProxyInstance(SqlListener.class.getClassLoader(), new Class<?>[]{type},
                (proxy, method, arguments) -> {
                    String name = method.getName();
                    if (name.equals("equals")) {
                        return TimedConnection.standsFor(proxy, target, arguments);
                    }
                    if ((name.startsWith("prepare") || name.startsWith("execute") || name.equals("addBatch"))
                            && arguments != null && arguments[0] instanceof String sql) {
                        listener.accept(sql);
                    }
                    Object result = TimedConnection.call(target, method, arguments);
                    if (arguments == null && (name.equals("commit") || name.equals("rollback"))) {
                        ended.run();
                    }
                    return name.equals("createStatement") && result instanceof Statement statement
                            ? on(Statement.class, statement, listener, ended)
                            : result;
                }));
    }
}
