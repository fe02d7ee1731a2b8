package io.holdfast.agent.table;

import io.holdfast.agent.hook.Members;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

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
        catalog = new Catalog(typeOf(dataSource).equals(POSTGRES), this::column);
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
        return rows(query, Arrays.asList(parameters)).get(0);
    }

    private List<String> column(String query, String... parameters) throws SQLException {
        return rows(query, Arrays.asList(parameters)).stream().map(row -> row.get(0)).collect(Collectors.toList());
    }

    private List<List<String>> rows(String query, List<?> parameters) throws SQLException {
        List<List<String>> rows = new ArrayList<>();
        try (PreparedStatement select = connection.prepareStatement(query)) {
            for (int i = 0; i < parameters.size(); i++) {
                select.setObject(i + 1, parameters.get(i));
            }
            try (ResultSet result = select.executeQuery()) {
                int width = result.getMetaData().getColumnCount();
                while (result.next()) {
                    List<String> row = new ArrayList<>();
                    for (int i = 1; i <= width; i++) {
                        row.add(String.valueOf(result.getString(i)));
                    }
                    rows.add(row);
                }
            }
        }
        return rows;
    }
}
