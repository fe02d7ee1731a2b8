package io.holdfast.agent.sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/** Runs the agent's own queries, and returns their values as text. */
public final class Queries {

    private Queries() {
    }

    public static List<String> column(Connection connection, String query, String... parameters) throws SQLException {
        return rows(connection, query, Arrays.asList(parameters)).stream().map(row -> row.get(0))
                .collect(Collectors.toList());
    }

    public static List<List<String>> rows(Connection connection, String query, List<?> parameters) throws SQLException {
        if (!query.contains("information_schema.")) {
            return read(connection, query, parameters);
        }
        try (CatalogConnection catalog = CatalogConnection.of(connection)) {
            return read(catalog.connection, query, parameters);
        }
    }

    static List<List<String>> read(Connection connection, String query, List<?> parameters) throws SQLException {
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
