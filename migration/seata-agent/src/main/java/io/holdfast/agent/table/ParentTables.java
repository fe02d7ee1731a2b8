package io.holdfast.agent.table;

import io.holdfast.agent.sql.Queries;
import io.holdfast.agent.sql.RecentVerdicts;
import io.holdfast.agent.sql.Tokens;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Finds the tables in which a write on MariaDB or MySQL takes the shared lock of a foreign key. Thread-safe. */
public final class ParentTables {
    private static final String KEYS = "select lower(referenced_table_name), lower(column_name) from information_schema.key_column_usage"
            + " where lower(table_name) = ? and referenced_table_name is not null";
    private static final RecentVerdicts<List<List<String>>> KNOWN = new RecentVerdicts<>();

    private ParentTables() {
    }

    /** For the tables of this lowercase name in any schema. */
    public static List<String> of(String table, Tokens write, Connection connection) throws SQLException {
        return KNOWN.get(Arrays.asList(connection.getMetaData().getURL(), table),
                () -> Queries.rows(connection, KEYS, Collections.singletonList(table))).stream()
                .filter(key -> write.is(0, "insert", "replace") || mayAssign(write, key.get(1))).map(key -> key.get(0))
                .collect(Collectors.toList());
    }

    private static boolean mayAssign(Tokens write, String column) {
        return IntStream.range(1, write.size())
                .anyMatch(i -> write.is(i - 1, "set", ",", ".") && write.isName(i) && write.name(i).equals(column));
    }
}
