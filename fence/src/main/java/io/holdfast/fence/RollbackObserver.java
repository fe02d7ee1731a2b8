package io.holdfast.fence;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/** Remembers an error after which MariaDB, MySQL and H2 continue in a new transaction. Belongs to one thread. */
final class RollbackObserver implements InvocationHandler {

    private final Connection connection;
    private final boolean endsAllShards;
    private @Nullable SQLException rollback;

    private RollbackObserver(Connection connection, boolean endsAllShards) {
        this.connection = connection;
        this.endsAllShards = endsAllShards;
    }

    static Connection around(Connection connection) {
        return TimedConnection.proxy(new RollbackObserver(connection, false));
    }

    /** For the transaction of a fence, whose row proves nothing about another shard unless that rollback removes it too. */
    static Connection acrossShards(Connection connection) throws SQLException {
        return ShardedConnections.isSharded(connection)
                ? TimedConnection.proxy(new RollbackObserver(connection, true))
                : connection;
    }

    /** Null if there was no such error, or the connection is not observed. */
    static @Nullable SQLException rollbackOf(Connection connection) {
        return Proxy.isProxyClass(connection.getClass())
                && Proxy.getInvocationHandler(connection) instanceof RollbackObserver observer
                        ? observer.rollback
                        : null;
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
        Object result = call(connection, proxy, method, arguments);
        return result instanceof Statement statement
                ? Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[]{method.getReturnType()},
                        (self, called, values) -> call(statement, self, called, values))
                : result;
    }

    @SuppressWarnings("ReferenceEquality") // a proxy equals itself only
    private @Nullable Object call(Object target, Object proxy, Method method, Object @Nullable [] arguments)
            throws Throwable {
        if (method.getName().equals("equals")) {
            return arguments != null && proxy == arguments[0];
        }
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof SQLException error && SqlErrors.endsTransaction(error)) {
                rollback = error;
                if (endsAllShards && ShardedConnections.isLocal(connection)) {
                    OwnTransactions.undo(error, connection::rollback);
                }
            }
            throw e.getCause() == null ? e : e.getCause();
        }
    }
}
