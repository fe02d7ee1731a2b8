package io.holdfast.fence;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Set;

/** What a pool hands out within a JTA transaction: the container alone may end the transaction, or undo a part of it. */
final class ContainerConnection {
    private static final Set<String> REFUSED = Set.of("commit", "rollback", "setSavepoint", "releaseSavepoint");

    private ContainerConnection() {
    }

    static Connection of(Connection connection) {
        return (Connection) Proxy.newProxyInstance(ContainerConnection.class.getClassLoader(),
                new Class<?>[]{Connection.class}, (proxy, method, arguments) -> {
                    if (REFUSED.contains(method.getName())
                            || method.getName().equals("setAutoCommit") && Boolean.TRUE.equals(arguments[0])) {
                        throw new SQLException(method.getName() + " while taking part in a transaction");
                    }
                    if (method.getName().equals("close")) {
                        return null; // that is the container's, too
                    }
                    try {
                        return method.invoke(connection, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }
}
