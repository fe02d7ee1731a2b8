package io.holdfast.agent.sql;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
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
        if (isInUse() || !hasInnoDbCatalog(own.getMetaData())) {
            return new CatalogConnection(own, null);
        }
        IS_IN_USE.set(true);
        CatalogConnection result = null;
        try {
            result = borrow(own);
            return result;
        } finally {
            IS_IN_USE.set(result != null && result.pool != null);
        }
    }

    /** Whether the statements of this thread are those of the agent, and belong to no transaction of the application. */
    public static boolean isInUse() {
        return IS_IN_USE.get();
    }

    private static boolean hasInnoDbCatalog(DatabaseMetaData server) throws SQLException {
        return server.getDatabaseProductName().equals("MySQL")
                && server.getDatabaseMajorVersion() >= FIRST_VERSION_WITH_INNODB_CATALOG
                && !server.getDatabaseProductVersion().contains("MariaDB");
    }

    /** Auto-commit proves nothing, because XA and {@code START TRANSACTION} leave it on. */
    private static CatalogConnection borrow(Connection own) throws SQLException {
        List<String> session = Queries.read(own, SESSION, Collections.emptyList()).get(0);
        if (session.get(0).startsWith("READ-")) {
            return new CatalogConnection(own, null);
        }
        MysqlConnection original = MysqlConnection.of(own).orElseThrow(() -> new SQLException(
                "Holdfast agent: " + own.getClass().getName()
                        + " hides its driver, with which the agent has to read MySQL's catalog. Remove that wrapper, or use READ COMMITTED"));
        // The parameters of a URL can change the metadata that its driver reports.
        SideConnections pool = SideConnections
                .of(Arrays.asList(own.getMetaData().getURL(), session.get(1), session.get(2)));
        return new CatalogConnection(pool.borrow(original, session.get(3), session.get(4)), pool);
    }

    @Override
    public void close() {
        if (pool != null) {
            pool.release(connection);
            IS_IN_USE.set(false);
        }
    }
}
