package io.holdfast.fence.internal;

import io.holdfast.fence.Fence;
import io.holdfast.fence.Transactions;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** The transaction of the branch that runs on a thread. Belongs to that thread. */
public final class BoundTransaction {
    private static final ThreadLocal<BoundTransaction> CURRENT = new ThreadLocal<>();

    private final DataSource db;
    private final Connection connection;
    private final long deadlineNanos;
    private @Nullable Connection guarded;
    private boolean rolledBack;
    private boolean ended;

    private BoundTransaction(DataSource db, Connection connection, long deadlineNanos) {
        this.db = db;
        this.connection = connection;
        this.deadlineNanos = deadlineNanos;
    }

    /** The transactions of a framework. Methods that use {@link Fence#joining} join them too. */
    public static Transactions within(DataSource db, Transactions framework) {
        return new ForwardingTransactions(framework) {
            @Override
            public <T> T run(Duration timeout, Body<T> body) throws Exception {
                long deadlineNanos = System.nanoTime() + timeout.toNanos();
                return framework.run(timeout, connection -> during(db, connection, deadlineNanos, body));
            }
        };
    }

    /** Runs the body while the transaction is bound to this thread. */
    static <T> T during(DataSource db, Connection connection, long deadlineNanos, Transactions.Body<T> body)
            throws Exception {
        @Nullable
        BoundTransaction outer = CURRENT.get();
        BoundTransaction bound = new BoundTransaction(db, connection, deadlineNanos);
        CURRENT.set(bound);
        try {
            T result = body.run(connection);
            if (bound.rolledBack) {
                throw new IllegalStateException("a branch method rolled back its connection and then returned"
                        + " normally. Nothing was committed. Throw an exception to roll back instead");
            }
            return result;
        } finally {
            bound.ended = true;
            if (outer == null) {
                CURRENT.remove();
            } else {
                CURRENT.set(outer);
            }
        }
    }

    /** The transaction of the innermost branch on this thread, if it uses this data source. */
    public static @Nullable BoundTransaction on(DataSource db) {
        @Nullable
        BoundTransaction current = CURRENT.get();
        return current != null && current.db.equals(db) ? current : null;
    }

    /** The connection for the business method. */
    Connection connection() throws SQLException {
        if (guarded == null) {
            guarded = GuardedConnection.of(TimedConnection.of(connection, deadlineNanos), sql -> {
            });
        }
        return guarded;
    }

    void rollBack() {
        rolledBack = true;
    }

    /** @throws SQLException if the transaction takes no statements any more */
    void checkOpen() throws SQLException {
        if (ended) {
            throw new SQLException("the branch of this connection has ended; get a new connection for each call",
                    "08003");
        }
        if (rolledBack) {
            throw new SQLException("this branch method has rolled back its connection and must now throw an"
                    + " exception",
                    "25000");
        }
        if (System.nanoTime() - deadlineNanos > 0) {
            throw new SQLTimeoutException("the branch exceeded its timeout", "57014");
        }
    }
}
