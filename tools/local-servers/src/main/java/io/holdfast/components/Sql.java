package io.holdfast.components;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs one SQL statement with positional parameters. */
public final class Sql {

    private Sql() {
    }

    /** Returns the number of changed rows. */
    public static int update(Connection connection, String sql, @Nullable Object... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            bind(statement, Arrays.asList(parameters));
            return statement.executeUpdate();
        }
    }

    /** Runs the statement once for each list of parameters. */
    public static void batch(Connection connection, String sql, List<? extends List<?>> rows) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (List<?> row : rows) {
                bind(statement, row);
                statement.addBatch();
            }
            statement.executeBatch();
        }
    }

    /** Returns the mapped rows of a query. */
    public static <T> List<T> query(Connection connection, String sql, RowMapper<T> mapper,
            @Nullable Object... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            bind(statement, Arrays.asList(parameters));
            try (ResultSet row = statement.executeQuery()) {
                List<T> rows = new ArrayList<>();
                while (row.next()) {
                    rows.add(mapper.map(row));
                }
                return rows;
            }
        }
    }

    /** Returns the first column of the first row, which must exist. */
    public static long number(Connection connection, String sql, @Nullable Object... parameters) throws SQLException {
        return query(connection, sql, row -> row.getLong(1), parameters).getFirst();
    }

    /** Returns the first column of the first row, which must exist. */
    public static String text(Connection connection, String sql, @Nullable Object... parameters) throws SQLException {
        return query(connection, sql, row -> row.getString(1), parameters).getFirst();
    }

    private static void bind(PreparedStatement statement, List<?> parameters) throws SQLException {
        for (int i = 0; i < parameters.size(); i++) {
            statement.setObject(i + 1, parameters.get(i));
        }
    }

    /** Converts the current row of a result. */
    @FunctionalInterface
    public interface RowMapper<T> {

        T map(ResultSet row) throws SQLException;
    }
}
