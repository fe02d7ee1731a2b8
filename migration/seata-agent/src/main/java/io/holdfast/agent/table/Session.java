package io.holdfast.agent.table;

import io.holdfast.agent.hook.Members;
import io.holdfast.agent.sql.Queries;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;

/** A connection of one of Seata's data sources, for the agent's own queries. Confined to its thread. */
final class Session {

    private static final String POSTGRES = "postgresql";
    private static final List<String> SUPPORTED = Arrays.asList("mariadb", "mysql", POSTGRES);

    /** Seata's {@code DataSourceProxy}. */
    final Object dataSource;
    final Connection connection;
    final Catalog catalog;

    Session(Object dataSource, Connection wrapped) throws SQLException {
        this.dataSource = dataSource;
        // The metadata leads to a connection below Seata's proxies, which would parse these queries as business statements.
        connection = wrapped.getMetaData().getConnection();
        catalog = Catalog.of(connection, typeOf(dataSource).equals(POSTGRES));
    }

    static Session of(Object connectionProxy) throws SQLException {
        return new Session(Members.get(connectionProxy, "getDataSourceProxy"), (Connection) connectionProxy);
    }

    static String typeOf(Object dataSource) {
        return (String) Members.get(dataSource, "getDbType");
    }

    static boolean isSupported(Object dataSource) {
        return SUPPORTED.contains(typeOf(dataSource));
    }

    String resourceId() {
        return (String) Members.get(dataSource, "getResourceId");
    }

    /** For a query that returns one row. */
    List<String> row(String query, Object... parameters) throws SQLException {
        return Queries.rows(connection, query, Arrays.asList(parameters)).get(0);
    }

    Location location() throws SQLException {
        return new Location(connection, catalog.isPostgres());
    }
}
