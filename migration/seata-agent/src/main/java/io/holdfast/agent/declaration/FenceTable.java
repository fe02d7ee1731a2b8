package io.holdfast.agent.declaration;

import io.holdfast.agent.sql.Queries;
import io.holdfast.agent.sql.RecentVerdicts;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Requires the key that stops a Try after its Cancel, and rows that outlast a crash. Thread-safe. */
final class FenceTable {

    private static final Set<String> KEY = new HashSet<>(Arrays.asList("xid", "branch_id"));
    private static final RecentVerdicts<Boolean> VERIFIED = new RecentVerdicts<>();

    private FenceTable() {
    }

    static void require(Connection connection, String table, String action) throws SQLException {
        VERIFIED.get(Arrays.asList(connection.getMetaData().getURL(), table), () -> {
            if (!uniqueKeys(connection, table).contains(KEY)) {
                throw new RefusedActionException(action, "needs the unique key (xid, branch_id) on " + table);
            }
            if (isPostgres(connection) && !Queries.column(connection,
                    "select relname from pg_class where oid = to_regclass(?) and relpersistence <> 'p'", table)
                    .isEmpty()) {
                throw new RefusedActionException(action,
                        "would lose its fence rows in a crash. Run ALTER TABLE " + table + " SET LOGGED");
            }
            return true;
        });
    }

    private static boolean isPostgres(Connection connection) throws SQLException {
        return connection.getMetaData().getDatabaseProductName().equals("PostgreSQL");
    }

    private static Collection<Set<String>> uniqueKeys(Connection connection, String table) throws SQLException {
        DatabaseMetaData database = connection.getMetaData();
        String name = storedName(database, table);
        int dot = name.lastIndexOf('.');
        String qualifier = dot < 0 ? null : name.substring(0, dot);
        Map<String, Set<String>> keys = new HashMap<>();
        try (ResultSet columns = database.getIndexInfo(
                qualifier == null || database.supportsSchemasInDataManipulation() ? connection.getCatalog() : qualifier,
                qualifier == null ? schemaOf(connection, table) : qualifier, name.substring(dot + 1), true, true)) {
            while (columns.next()) {
                keys.computeIfAbsent(columns.getString("INDEX_NAME"), index -> new HashSet<>())
                        .add(String.valueOf(columns.getString("COLUMN_NAME")).toLowerCase(Locale.ROOT));
            }
        }
        return keys.values();
    }

    /** On PostgreSQL, the search path chooses among tables of one name. */
    private static @Nullable String schemaOf(Connection connection, String table) throws SQLException {
        if (!isPostgres(connection)) {
            return null;
        }
        try (PreparedStatement query = connection.prepareStatement("select nspname from pg_namespace n"
                + " join pg_class c on c.relnamespace = n.oid where c.oid = to_regclass(?)")) {
            query.setString(1, table);
            try (ResultSet rows = query.executeQuery()) {
                return rows.next() ? rows.getString(1) : null;
            }
        }
    }

    private static String storedName(DatabaseMetaData database, String table) throws SQLException {
        String unquoted = table.replaceAll("[\"`]", "");
        if (!unquoted.equals(table) || database.storesMixedCaseIdentifiers()) {
            return unquoted;
        }
        return database.storesUpperCaseIdentifiers() ? table.toUpperCase(Locale.ROOT) : table.toLowerCase(Locale.ROOT);
    }
}
