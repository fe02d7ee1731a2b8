package io.holdfast.agent.xa;

import io.holdfast.agent.hook.Members;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import java.util.logging.Level;
import java.util.logging.Logger;
import javax.transaction.xa.XAResource;

/** A connection that the client has borrowed from a pool. It keeps no reference to its proxy, which is a weak key. */
final class Lease {

    private static final int ORACLE_LOOSE_COUPLING = 0x10000;

    final Connection physical;
    final XAResource resource;
    final String resourceId;
    final DatabaseRules rules;
    final int startFlags;
    /** Whether a prepared branch occupies the connection until phase 2. */
    final boolean keepsPreparedBranch;

    private final Connection pooled;
    private volatile boolean isAborted;

    Lease(Object proxy) throws SQLException {
        Object source = Objects.requireNonNull(Members.field(proxy, "resource"));
        Object type = Members.call(source, "getDbType");
        pooled = (Connection) Members.get(proxy, "getWrappedConnection");
        physical = pooled.unwrap(Connection.class);
        resource = (XAResource) Objects.requireNonNull(Members.field(proxy, "xaResource"));
        resourceId = (String) Members.get(source, "getResourceId");
        rules = "mysql".equals(type) || "mariadb".equals(type)
                ? new MysqlRules(physical, resourceId)
                : "postgresql".equals(type) ? new PostgresRules(physical) : DatabaseRules.NONE;
        startFlags = "oracle".equals(type) ? ORACLE_LOOSE_COUPLING : XAResource.TMNOFLAGS;
        keepsPreparedBranch = (Boolean) Members.get(proxy, "shouldBeHeld") || rules.keepsPreparedBranch();
    }

    /** Ends the database session, which rolls back a branch that is not prepared. Thread-safe. */
    void abort() {
        if (isAborted) {
            return;
        }
        isAborted = true;
        try (Connection closing = physical) {
            closing.abort(Runnable::run);
        } catch (SQLException | RuntimeException e) {
            log(Level.WARNING, "Cannot abort the connection of an XA branch", e);
        }
        // A pool evicts a connection once it has seen it fail.
        try (Statement probe = pooled.createStatement()) {
            probe.execute("select 1");
        } catch (SQLException expected) {
            log(Level.FINE, "The connection of an XA branch was aborted", expected);
        }
    }

    void release() {
        if (hasLostAutoCommit()) {
            abort();
        }
        try {
            pooled.close();
        } catch (SQLException e) {
            log(isAborted ? Level.FINE : Level.WARNING, "Cannot close the connection of an XA branch", e);
        }
    }

    /** The client borrows only connections in auto-commit mode, and no pool sees a change on the unwrapped one. */
    private boolean hasLostAutoCommit() {
        try {
            return !isAborted && !physical.getAutoCommit();
        } catch (SQLException broken) {
            return true;
        }
    }

    private static void log(Level level, String message, Exception cause) {
        Logger.getLogger(Lease.class.getName()).log(level, message, cause);
    }
}
