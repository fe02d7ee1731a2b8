package io.holdfast.agent.sql;

import io.holdfast.agent.hook.Seata;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The connection on which to read {@code information_schema} for a connection of the application. Since MySQL 8, such a read fixes the snapshot
 * of its transaction, so the application would miss what others commit before it takes its locks. Confined to its thread.
 */
public final class CatalogConnection implements AutoCloseable {

    private static final int FIRST_VERSION_WITH_INNODB_CATALOG = 8;
    private static final String SESSION = "select @@transaction_isolation, @@server_uuid, current_user(), current_role(),"
            + " coalesce(database(), 'information_schema')";
    private static final ThreadLocal<Boolean> IS_IN_USE = ThreadLocal.withInitial(() -> false);

    public final Connection connection;
    /** Null if the connection is that of the application. */
    private final @Nullable SideConnections pool;

    private CatalogConnection(Connection connection, @Nullable SideConnections pool) {
        this.connection = connection;
        this.pool = pool;
    }

    public static CatalogConnection of(Connection own) throws SQLException {
        Optional<SideConnections.Opener> opener = isInUse() || !mayFixSnapshot(own)
                ? Optional.empty()
                : SideConnections.openerOf(own);
        if (!opener.isPresent()) {
            return new CatalogConnection(own, null);
        }
        IS_IN_USE.set(true);
        CatalogConnection result = null;
        try {
            result = borrow(own, opener.get());
            return result;
        } finally {
            IS_IN_USE.set(result != null && result.pool != null);
        }
    }

    /** Whether the statements of this thread are those of the agent, and belong to no transaction of the application. */
    public static boolean isInUse() {
        return IS_IN_USE.get();
    }

    /** An XA branch leaves auto-commit on. */
    private static boolean mayFixSnapshot(Connection own) throws SQLException {
        DatabaseMetaData server = own.getMetaData();
        return server.getDatabaseProductName().equals("MySQL")
                && server.getDatabaseMajorVersion() >= FIRST_VERSION_WITH_INNODB_CATALOG
                && !server.getDatabaseProductVersion().contains("MariaDB")
                && (!own.getAutoCommit() || Seata.mode() == Seata.Mode.XA);
    }

    private static CatalogConnection borrow(Connection own, SideConnections.Opener opener) throws SQLException {
        List<String> session = Queries.read(own, SESSION, Collections.emptyList()).get(0);
        if (session.get(0).startsWith("READ-")) {
            return new CatalogConnection(own, null);
        }
        // The parameters of a URL can change the metadata that its driver reports.
        SideConnections pool = SideConnections
                .of(Arrays.asList(own.getMetaData().getURL(), session.get(1), session.get(2)));
        return new CatalogConnection(pool.borrow(opener, session.get(3), session.get(4)), pool);
    }

    @Override
    public void close() {
        if (pool != null) {
            pool.release(connection);
            IS_IN_USE.set(false);
        }
    }
}
