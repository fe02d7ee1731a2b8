package io.holdfast.agent.table;

import io.holdfast.agent.sql.Queries;
import io.holdfast.agent.sql.RecentVerdicts;
import io.holdfast.agent.sql.Tokens;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A foreign key on MariaDB or MySQL. Column names are in lower case. Immutable. */
public final class ForeignKey {
    private static final String KEYS = "select table_schema, table_name, constraint_name, lower(column_name),"
            + " referenced_table_schema, referenced_table_name, referenced_column_name from information_schema.key_column_usage"
            + " where lower(table_name) = ? and referenced_table_name is not null order by 1, 2, 3, ordinal_position";
    private static final String COLUMNS = "select lower(column_name), upper(column_default), upper(extra)"
            + " from information_schema.columns where table_schema = ? and table_name = ? order by ordinal_position";
    private static final RecentVerdicts<List<ForeignKey>> KNOWN = new RecentVerdicts<>();

    public final String schema;
    /** In lower case. */
    public final String parent;
    public final List<String> columns;
    /** The columns of the table that an {@code INSERT} without a list assigns. */
    public final List<String> visibleColumns;
    private final List<String> nullByDefault;
    private final boolean isComputed;
    private final String lockQuery;

    private ForeignKey(List<List<String>> parts, List<List<String>> tableColumns) {
        List<String> first = parts.get(0);
        schema = first.get(0);
        parent = first.get(5).toLowerCase(Locale.ROOT);
        columns = parts.stream().map(part -> part.get(3)).collect(Collectors.toList());
        visibleColumns = tableColumns.stream().filter(column -> !column.get(2).contains("INVISIBLE"))
                .map(column -> column.get(0)).collect(Collectors.toList());
        nullByDefault = tableColumns.stream()
                .filter(column -> column.get(1).equalsIgnoreCase("null") && !column.get(2).contains("AUTO_INCREMENT"))
                .map(column -> column.get(0)).collect(Collectors.toList());
        isComputed = tableColumns.stream().anyMatch(
                column -> columns.contains(column.get(0)) && column.get(2).matches(".*(STORED|VIRTUAL) GENERATED.*"));
        lockQuery = "select 1 from " + quote(first.get(4)) + "." + quote(first.get(5)) + " where "
                + parts.stream().map(part -> quote(part.get(6)) + " = ?").collect(Collectors.joining(" and "))
                + " for update";
    }

    /** For the tables of this lowercase name in any schema. */
    public static List<ForeignKey> allOf(String table, Connection connection) throws SQLException {
        return KNOWN.get(Arrays.asList(connection.getMetaData().getURL(), table), () -> read(table, connection));
    }

    private static List<ForeignKey> read(String table, Connection connection) throws SQLException {
        Map<List<String>, List<List<String>>> constraints = Queries
                .rows(connection, KEYS, Collections.singletonList(table)).stream()
                .collect(Collectors.groupingBy(row -> row.subList(0, 3), LinkedHashMap::new, Collectors.toList()));
        List<ForeignKey> keys = new ArrayList<>();
        for (List<List<String>> parts : constraints.values()) {
            keys.add(new ForeignKey(parts, Queries.rows(connection, COLUMNS, parts.get(0).subList(0, 2))));
        }
        return keys;
    }

    public boolean mayBeSetBy(Tokens write) {
        return write.is(0, "insert", "replace") || write.is(0, "update") && (isComputed || IntStream
                .range(1, write.size())
                .anyMatch(i -> write.is(i - 1, "set", ",", ".") && write.isName(i) && columns.contains(write.name(i))));
    }

    /** Whether the database derives one of its columns from others. */
    public boolean isComputed() {
        return isComputed;
    }

    public boolean isNullByDefault(String column) {
        return nullByDefault.contains(column);
    }

    /** Returns whether the parent has a row with these values. */
    public boolean lockParent(List<Object> values, Connection connection) throws SQLException {
        return !Queries.rows(connection, lockQuery, values).isEmpty();
    }

    private static String quote(String name) {
        return "`" + name.replace("`", "``") + "`";
    }
}
