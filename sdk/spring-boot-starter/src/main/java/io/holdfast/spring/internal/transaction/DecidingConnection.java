package io.holdfast.spring.internal.transaction;

import io.holdfast.fence.internal.MessageMarkers;
import io.holdfast.fence.internal.TimedConnection;
import io.holdfast.spring.internal.jdbc.SqlListener;
import java.sql.Connection;
import java.sql.Savepoint;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.Set;
/** Shows a transaction what the application does on its connection without Spring: statements, commits and savepoints. */
final class DecidingConnection {

    private DecidingConnection() {
    }

    static Connection of(Connection connection, DatabaseTransaction transaction) {
        Set<Object> ofMessages = Collections.newSetFromMap(new IdentityHashMap<>(0));
        Connection target = SqlListener.on(connection, transaction::beforeStatement);
        return TimedConnection.proxy((proxy, method, arguments) -> {
            String name = method.getName();
            Object first = arguments == null ? null : arguments[0];
            if (name.equals("equals")) {
                return TimedConnection.standsFor(proxy, target, arguments);
            }
            if (name.equals("commit")) {
                transaction.beforeDriverCommit();
            }
            if (name.equals("commit") || name.equals("setAutoCommit") && Objects.equals(first, true)) {
                transaction.beforeStatement("commit");
            } else if (name.equals("setSavepoint")) {
                transaction.beforeStatement("savepoint");
            }
            if (name.equals("rollback") && first == null) {
                transaction.rollsBack();
            }
            Object result = TimedConnection.call(target, method, arguments);
            if (result instanceof Savepoint && MessageMarkers.SAVEPOINT.equals(first)) {
                ofMessages.add(result);
            } else if (result instanceof Savepoint) {
                transaction.savepoint(result);
            } else if (name.equals("rollback") && first != null && !ofMessages.contains(first)
                    && transaction.isCurrent()) {
                transaction.savepointRollback(first);
            }
            return result;
        });
    }

}
