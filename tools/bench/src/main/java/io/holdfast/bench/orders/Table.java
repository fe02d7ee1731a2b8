package io.holdfast.bench.orders;

import io.holdfast.fence.Dialect;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The two tables that an order changes. Each moves one unit of a row from free to held, and then to used. */
enum Table {
    STOCK,
    MONEY;

    static final int ROWS = 10_000;
    /** Enough for the hot item in the longest run. */
    static final long UNITS_PER_ROW = 2_000_000_000;

    private final String sqlName = name().toLowerCase(Locale.ROOT);
    private final String reserve = "update " + sqlName
            + " set free = free - 1, held = held + 1 where id = ? and free > 0";
    private final String confirm = "update " + sqlName + " set held = held - 1, used = used + 1 where id = ?";
    private final String confirmSeveral = "update " + sqlName + " set held = held - ?, used = used + ? where id = ?";
    private final String cancel = "update " + sqlName + " set held = held - 1, free = free + 1 where id = ?";

    /** One of the statements of a table. */
    interface Update {
        void run(Connection connection, int id) throws SQLException;
    }

    String sqlName() {
        return sqlName;
    }

    List<String> createSql(Dialect dialect) {
        return List.of("create table " + sqlName + " (id int primary key, free int, held int, used int)"
                + (dialect == Dialect.POSTGRESQL ? " with (fillfactor = 50)" : ""),
                "insert into " + sqlName + " values " + IntStream.range(0, ROWS)
                        .mapToObj(id -> "(" + id + ", " + UNITS_PER_ROW + ", 0, 0)").collect(Collectors.joining(", ")));
    }

    void reserve(Connection connection, int id) throws SQLException {
        update(connection, reserve, id);
    }

    void confirm(Connection connection, int id) throws SQLException {
        update(connection, confirm, id);
    }

    /** Updates each row once, in the order of the ids and in one round trip. */
    void confirmAll(Connection connection, List<Integer> ids) throws SQLException {
        SortedMap<Integer, Integer> units = new TreeMap<>();
        ids.forEach(id -> units.merge(id, 1, Integer::sum));
        try (PreparedStatement statement = connection.prepareStatement(confirmSeveral)) {
            for (Map.Entry<Integer, Integer> row : units.entrySet()) {
                statement.setInt(1, row.getValue());
                statement.setInt(2, row.getValue());
                statement.setInt(3, row.getKey());
                statement.addBatch();
            }
            statement.executeBatch();
        }
    }

    void cancel(Connection connection, int id) throws SQLException {
        update(connection, cancel, id);
    }

    private void update(Connection connection, String sql, int id) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.setInt(1, id);
            if (statement.executeUpdate() != 1) {
                throw new SQLException("row " + id + " of " + sqlName + " is missing or sold out");
            }
        }
    }
}
