package io.holdfast.router.internal.journal;

import io.holdfast.router.journal.JournalException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Runs single statements on the journal's database within a time limit. Failures are thrown as {@code JournalException}. Parameters are
 * strings, numbers or null. Thread-safe.
 */
public record Statements(Database database, Duration timeout) {

    /** The time limit of work for which no client waits. */
    public static final Duration BACKGROUND_TIMEOUT = Duration.ofSeconds(30);

    /** Maps the current row of a result. */
    public interface Reader<T> {
        T read(ResultSet row) throws SQLException;
    }

    /** Uses the time limit of a client's request. */
    public Statements(Database database) {
        this(database, Database.PATIENCE);
    }

    /** Returns the number of changed rows. */
    public int update(String sql, @Nullable Object... values) {
        return database.within(timeout, connection -> update(connection, sql, values));
    }

    /** Returns false if a row with the same key exists. */
    public boolean insertIfAbsent(String sql, @Nullable Object... values) {
        return database.within(timeout, connection -> {
            try {
                return update(connection, sql, values) == 1;
            } catch (SQLException e) {
                if (isDuplicate(e)) {
                    return false;
                }
                throw e;
            }
        });
    }

    private static boolean isDuplicate(SQLException e) {
        String state = String.valueOf(e.getSQLState());
        return state.equals("23505") || state.equals("23000") && (e.getErrorCode() == 1062 || e.getErrorCode() == 0);
    }

    public <T> List<T> rows(String sql, Reader<T> reader, @Nullable Object... values) {
        return database.within(timeout, connection -> rows(connection, sql, reader, values));
    }

    public <T> Optional<T> first(String sql, Reader<T> reader, @Nullable Object... values) {
        return rows(sql, reader, values).stream().findFirst();
    }

    /** Returns the first column of the first row, or 0. */
    public long number(String sql, @Nullable Object... values) {
        return first(sql, row -> row.getLong(1), values).orElse(0L);
    }

    /** Returns the first column of all rows. */
    public Set<String> column(String sql, @Nullable Object... values) {
        return new HashSet<>(rows(sql, row -> row.getString(1), values));
    }

    public boolean exists(String sql, @Nullable Object... values) {
        return first(sql, row -> true, values).isPresent();
    }

    /** Returns the database's current time. */
    public long nowMillis() {
        return number("select " + database.now());
    }

    /** Creates a table unless it exists. */
    public void createTable(String table, String columns) {
        try {
            update("create table if not exists " + table + " (" + columns + ")");
        } catch (JournalException e) {
            // The table may exist nevertheless: creation can race, or be reserved for an administrator.
            exists("select 1 from " + table + " limit 1");
        }
    }

    /** Runs an update as part of a larger unit of work. */
    public static int update(Connection connection, String sql, @Nullable Object... values) throws SQLException {
        try (PreparedStatement update = connection.prepareStatement(sql)) {
            bind(update, values);
            return update.executeUpdate();
        }
    }

    /** Runs a query as part of a larger unit of work. */
    public static <T> List<T> rows(Connection connection, String sql, Reader<T> reader, @Nullable Object... values)
            throws SQLException {
        try (PreparedStatement query = connection.prepareStatement(sql)) {
            bind(query, values);
            List<T> rows = new ArrayList<>();
            try (ResultSet row = query.executeQuery()) {
                while (row.next()) {
                    rows.add(reader.read(row));
                }
            }
            return rows;
        }
    }

    static void bind(PreparedStatement statement, @Nullable Object... values) throws SQLException {
        for (int i = 0; i < values.length; i++) {
            if (values[i] == null) {
                statement.setNull(i + 1, Types.VARCHAR);
            } else {
                statement.setObject(i + 1, values[i]);
            }
        }
    }

    /** Cuts a text to the width of its column. */
    public static String truncated(String text, int maxChars) {
        return text.length() > maxChars ? text.substring(0, maxChars) : text;
    }
}
