package io.holdfast.agent.statement;

import io.holdfast.agent.hook.Members;
import io.holdfast.agent.table.Catalog;
import io.holdfast.agent.table.KeyLocks;
import io.holdfast.agent.table.UniqueKeys;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The table of a statement, as the client's executor knows it. Column names are those of {@link SqlText#columnName}. Confined to its thread. */
final class TargetTable {

    /** They delimit the parts of a lock key. */
    private static final Pattern SEPARATORS = Pattern.compile("[,;:]");
    private static final String UNKNOWN_LOCK = "it has matched no row, and an undecided deletion of a key with that value cannot be ruled out."
            + " Use a key of numbers, dates, UUIDs or plain strings, with parameters of its types";

    final boolean isPostgres;

    private final Object executor;
    private final Object connectionProxy;
    private final Connection connection;

    TargetTable(Object executor, Object connectionProxy, boolean isPostgres) {
        this.executor = executor;
        this.connectionProxy = connectionProxy;
        connection = (Connection) Members.get(connectionProxy, "getTargetConnection");
        this.isPostgres = isPostgres;
    }

    /** As in the keys of global locks. */
    String name() {
        return (String) Members.get(metadata(), "getTableName");
    }

    List<String> primaryKey() {
        return ((List<?>) Members.get(metadata(), "getPrimaryKeyOnlyName")).stream()
                .map(name -> SqlText.columnName((String) name)).collect(Collectors.toList());
    }

    /** Includes the primary key. */
    List<List<String>> uniqueKeys() throws SQLException {
        return UniqueKeys.of(nameInSql(), connection, isPostgres);
    }

    List<String> columns() {
        return allColumns().map(column -> SqlText.columnName(column.name)).collect(Collectors.toList());
    }

    TargetColumn column(String name) {
        return allColumns().filter(each -> SqlText.columnName(each.name).equals(name)).findFirst()
                .orElseThrow(() -> new Unverifiable("the client does not know the column " + name + " yet"));
    }

    /** Locks the row in the database. Returns the key of its global lock, or null if it does not exist. */
    @Nullable
    String lockRow(List<String> key, List<Object> values) {
        String query = "select " + primaryKey().stream().map(this::quote).collect(Collectors.joining(", ")) + " from "
                + Members.get(executor, "getFromTableInSQL") + " where "
                + key.stream().map(column -> quote(column) + " = ?").collect(Collectors.joining(" and "))
                + " for update";
        // PostgreSQL gives a string the type of its column only if it is a literal.
        List<Object> typed = IntStream.range(0, key.size()).mapToObj(i -> isPostgres && values.get(i) instanceof String
                ? column(key.get(i)).storedFormOf(values.get(i)).orElse(values.get(i))
                : values.get(i)).collect(Collectors.toList());
        return (String) Members.call(executor, "buildLockKey",
                read(query, new ArrayList<>(Collections.singletonList(typed))));
    }

    /** The key of the global lock that a transaction holds if it has deleted the row with these values, or has given it others. */
    String lockOfRemoval(List<String> key, List<Object> values) throws SQLException {
        Map<String, Object> stored = new LinkedHashMap<>();
        for (int i = 0; i < key.size(); i++) {
            TargetColumn column = column(key.get(i));
            stored.put(column.name,
                    column.storedFormOf(values.get(i)).orElseThrow(() -> new Unverifiable(UNKNOWN_LOCK)));
        }
        Optional<String> lock = KeyLocks.keyOf(connectionProxy, nameInSql(), stored);
        if (lock.isPresent()) {
            return lock.get();
        }
        String row = stored.values().stream().map(String::valueOf).collect(Collectors.joining("_"));
        Unverifiable.require(key.equals(primaryKey()) && !row.isEmpty() && !SEPARATORS.matcher(row).find(),
                UNKNOWN_LOCK);
        return name() + ":" + row;
    }

    /** Whether no other transaction holds the global lock. */
    boolean isLockFree(String key) {
        return (Boolean) Members.get(connectionProxy, "lockQuery", key);
    }

    /** For a locking read, the keys of the rows that it would return now. */
    Image repeatSelection() {
        ArrayList<List<Object>> parameters = new ArrayList<>();
        return Image.of(read((String) Members.get(executor, "buildSelectSQL", parameters), parameters));
    }

    private Object read(String query, ArrayList<List<Object>> parameters) {
        return Members.get(executor, "buildTableRecords", metadata(), query, parameters);
    }

    private String nameInSql() {
        return (String) Members.get(Objects.requireNonNull(Members.field(executor, "sqlRecognizer")), "getTableName");
    }

    private String quote(String column) {
        return Catalog.of(connection, isPostgres).quote(column(column).name);
    }

    private Object metadata() {
        return Members.get(executor, "getTableMeta");
    }

    private Stream<TargetColumn> allColumns() {
        return ((Map<?, ?>) Members.get(metadata(), "getAllColumns")).values().stream()
                .map(column -> new TargetColumn(column, isPostgres));
    }
}
