package io.holdfast.agent.table;

import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.sql.CatalogConnection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** The columns and the key of a table as the database reports them. Immutable. */
final class TableShape {

    final Table table;

    private final Map<String, String> types = new HashMap<>();
    private final Set<String> key = new HashSet<>();
    private final Set<String> autoIncremented = new HashSet<>();
    private final List<String> autoUpdated;

    TableShape(Session session, Table table) throws SQLException {
        this.table = table;
        boolean isPostgres = session.catalog.isPostgres();
        try (CatalogConnection catalog = CatalogConnection.of(session.connection)) {
            readColumns(catalog.connection.getMetaData(), isPostgres);
        }
        if (key.isEmpty()) {
            throw new Refusal(
                    "the table " + table + " has no primary key, by which a branch locks and restores rows; add one");
        }
        autoUpdated = isPostgres
                ? Collections.emptyList()
                : session.catalog.column("select column_name from information_schema.columns"
                        + " where table_schema = ? and table_name = ? and lower(extra) like '%on update%'",
                        table.schema, table.name);
    }

    private void readColumns(DatabaseMetaData database, boolean isPostgres) throws SQLException {
        String catalog = isPostgres ? null : table.schema;
        try (ResultSet columns = database.getColumns(catalog, table.schema, table.name, "%")) {
            while (columns.next()) {
                // The driver reads the names as patterns.
                if (isPostgres
                        ? table.name.equals(columns.getString("TABLE_NAME"))
                                && table.schema.equals(columns.getString("TABLE_SCHEM"))
                        : table.name.equalsIgnoreCase(columns.getString("TABLE_NAME"))) {
                    types.put(columns.getString("COLUMN_NAME"), columns.getString("TYPE_NAME"));
                    if ("YES".equals(columns.getString("IS_AUTOINCREMENT"))) {
                        autoIncremented.add(columns.getString("COLUMN_NAME"));
                    }
                }
            }
        }
        try (ResultSet columns = database.getPrimaryKeys(catalog, table.schema, table.name)) {
            while (columns.next()) {
                key.add(columns.getString("COLUMN_NAME"));
            }
        }
    }

    /** In lower case. */
    String typeOf(String column) {
        return types.getOrDefault(column, "").toLowerCase(Locale.ROOT);
    }

    boolean isAutoIncremented(String column) {
        return autoIncremented.contains(column);
    }

    /** Refuses a {@code TableMeta} of another table or an earlier definition, and evicts it from the client's cache. */
    void requireMatch(Object tableMeta) throws SQLException {
        Map<Object, Object> cachedTypes = new HashMap<>();
        for (Object column : ((Map<?, ?>) Members.get(tableMeta, "getAllColumns")).values()) {
            cachedTypes.put(Members.get(column, "getColumnName"), Members.get(column, "getDataTypeName"));
        }
        if (cachedTypes.equals(types)
                && key.equals(new HashSet<>((List<?>) Members.get(tableMeta, "getPrimaryKeyOnlyName")))) {
            return;
        }
        Object cache = Members.field(Seata.type("rm.datasource.sql.struct.cache.AbstractTableMetaCache"),
                "TABLE_META_CACHE");
        ((Map<?, ?>) Members.get(Objects.requireNonNull(cache), "asMap")).values().removeIf(tableMeta::equals);
        throw new Refusal("the client has cached other columns or another key than " + table
                + " has; after a schema change,"
                + " repeat the transaction. Otherwise rename the table of a similar name, possibly in another schema");
    }

    /** Clients since 1.5 add {@code ON UPDATE} columns to their images, but not every driver reports them. */
    void markAutoUpdated(Object tableMeta) {
        for (String name : autoUpdated) {
            Object column = Members.get(tableMeta, "getColumnMeta", name);
            if (Members.has(column, "setOnUpdate")) {
                Members.call(column, "setOnUpdate", true);
            }
        }
    }

    void requireAutoUpdatedIn(List<Cell> row) throws SQLException {
        for (String name : autoUpdated) {
            if (row.stream().noneMatch(cell -> cell.column().equals(name)) && !TableAdmission.isAccepted(table)) {
                throw new Refusal("the undo log omits the ON UPDATE column " + table + "." + name
                        + "; assign it in the statement, or set client.undo.onlyCareUpdateColumns=false");
            }
        }
    }
}
