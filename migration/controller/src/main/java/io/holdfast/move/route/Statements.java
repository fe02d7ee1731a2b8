package io.holdfast.move.route;

import io.holdfast.router.journal.Database;
import io.holdfast.router.journal.JournalException;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/** Runs single statements on the journal's database within a time limit. Failures are thrown as {@code JournalException}. */
record Statements(Database database, Duration timeout) {

    int update(String sql, Object... values) {
        return database.within(timeout, connection -> {
            try (PreparedStatement statement = connection.prepareStatement(sql)) {
                bind(statement, values);
                return statement.executeUpdate();
            }
        });
    }

    /** Returns the first column of all rows. */
    Set<String> column(String sql, Object... values) {
        return database.within(timeout, connection -> {
            try (PreparedStatement statement = connection.prepareStatement(sql)) {
                bind(statement, values);
                try (ResultSet rows = statement.executeQuery()) {
                    Set<String> column = new HashSet<>();
                    while (rows.next()) {
                        column.add(rows.getString(1));
                    }
                    return column;
                }
            }
        });
    }

    void createTable(String table, String columns) {
        try {
            update("create table if not exists " + table + " (" + columns + ")");
        } catch (JournalException e) {
            // The table may exist nevertheless: creation can race, or be reserved for an administrator.
            exists("select 1 from " + table + " limit 1");
        }
    }

    boolean exists(String sql, Object... values) {
        return !column(sql, values).isEmpty();
    }

    private static void bind(PreparedStatement statement, Object... values) throws SQLException {
        for (int i = 0; i < values.length; i++) {
            statement.setObject(i + 1, values[i]);
        }
    }
}
