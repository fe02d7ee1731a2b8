package io.holdfast.spring.internal.transaction;

import io.holdfast.fence.internal.AbortedTransactions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Commits what a listener of an ended transaction writes after its message. A pool with auto-commit does so when it gets its connection back;
 * any other one would drop the writes while the message is delivered.
 */
final class WritesAfterMessages {

    private static final ThreadLocal<@Nullable List<Connection>> OF_LISTENER = new ThreadLocal<>();

    private WritesAfterMessages() {
    }

    static void inListener(Runnable listener) {
        List<Connection> outer = OF_LISTENER.get();
        List<Connection> used = new ArrayList<>(0);
        OF_LISTENER.set(used);
        try {
            listener.run();
        } finally {
            OF_LISTENER.set(outer);
        }
        used.forEach(WritesAfterMessages::commit);
    }

    /** A message has been committed on the connection of the ended transaction. */
    static void sent(Connection connection) {
        List<Connection> used = OF_LISTENER.get();
        if (used != null) {
            used.add(connection);
        }
    }

    private static void commit(Connection connection) {
        try {
            if (!connection.isClosed() && !connection.getAutoCommit()) {
                AbortedTransactions.refuseAfterMessage(connection);
                connection.commit();
            }
        } catch (SQLException e) {
            throw new IllegalStateException("a listener sent a message, but its later writes were not committed",
                    e);
        }
    }
}
