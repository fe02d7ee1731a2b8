package io.holdfast.agent.xa;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.logging.Level;
import java.util.logging.Logger;
import javax.sql.ConnectionEvent;
import javax.sql.ConnectionEventListener;
import javax.sql.PooledConnection;
import org.jspecify.annotations.Nullable;

/** A connection that the client has borrowed from a pool. It returns either without a branch, or aborted. Thread-safe. */
final class Lease implements ConnectionEventListener {

    private static final Logger LOG = Logger.getLogger(Lease.class.getName());
    private static final int VALIDATION_SECONDS = 5;

    final Connection pooled;

    private final Connection physical;
    private final AtomicReference<@Nullable String> abortReason = new AtomicReference<>();
    private final AtomicBoolean isReleased = new AtomicBoolean();

    private Lease(Connection pooled) throws SQLException {
        this.pooled = pooled;
        physical = pooled.unwrap(Connection.class);
    }

    static Lease of(Connection pooled) throws SQLException {
        Lease lease = new Lease(pooled);
        if (pooled instanceof PooledConnection) {
            ((PooledConnection) pooled).addConnectionEventListener(lease);
        }
        return lease;
    }

    void execute(String sql) throws SQLException {
        try (Statement statement = pooled.createStatement()) {
            statement.execute(sql);
        }
    }

    boolean isResponsive() {
        try {
            return physical.isValid(VALIDATION_SECONDS);
        } catch (SQLException broken) {
            return false;
        }
    }

    boolean isAborted() {
        return abortReason.get() != null;
    }

    void requireIntact() throws SQLException {
        String reason = abortReason.get();
        if (reason != null) {
            throw new SQLException("the XA connection is closed, because " + reason, "08003");
        }
    }

    /**
     * Ends the database session, even during a statement. The database then rolls back a branch that is not prepared, and shows a prepared one
     * to other sessions.
     */
    void abort(String reason) {
        if (abortReason.compareAndSet(null, reason)) {
            try (Connection closing = physical) {
                closing.abort(Runnable::run);
            } catch (SQLException | RuntimeException e) {
                LOG.log(Level.WARNING, "Cannot abort the connection of an XA branch", e);
            }
        }
    }

    /** Idempotent. */
    void release() {
        if (isReleased.getAndSet(true)) {
            return;
        }
        try (Connection closing = pooled) {
            if (isAborted() && !closing.isClosed()) {
                // A pool evicts a connection once it has seen it fail.
                execute("select 1");
            }
        } catch (SQLException e) {
            LOG.log(isAborted() ? Level.FINE : Level.WARNING, "Cannot close the connection of an XA branch", e);
        }
    }

    /** With {@code removeAbandoned}, Druid takes connections back by itself. Their next borrower would write into the branch. */
    @Override
    public void connectionClosed(ConnectionEvent event) {
        if (!isReleased.get()) {
            abort("its pool has reclaimed it");
        }
    }

    @Override
    public void connectionErrorOccurred(ConnectionEvent event) {
        // The caller of the failed method receives the error.
    }
}
