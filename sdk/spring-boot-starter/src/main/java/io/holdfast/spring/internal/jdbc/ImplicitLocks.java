package io.holdfast.spring.internal.jdbc;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Finds the views and triggers through which a statement can lock rows although its text shows no lock. It reads the catalog each time. */
public final class ImplicitLocks {

    private static final String VIEWS = "select table_name, view_definition from information_schema.views"
            + " where table_schema not in ('sys', 'mysql')";
    private static final String TRIGGERS = "select event_object_table from information_schema.triggers"
            + " where event_manipulation = 'INSERT' and trigger_schema <> 'sys'";
    private static final Set<String> MYSQL_FAMILY = Set.of("MariaDB", "MySQL");
    private static final Set<String> WITH_TRIGGER_CATALOG = Set.of("MariaDB", "MySQL", "PostgreSQL", "H2");

    private ImplicitLocks() {
    }

    /** Whether a plain query with these {@link SqlText#words words} may lock on MariaDB or MySQL. */
    public static boolean arePossibleInQuery(Set<String> words, Connection connection) throws SQLException {
        if (words.isEmpty() || !MYSQL_FAMILY.contains(connection.getMetaData().getDatabaseProductName())) {
            return false;
        }
        Map<String, String> views = new HashMap<>();
        try (Statement statement = connection.createStatement(); ResultSet rows = statement.executeQuery(VIEWS)) {
            while (rows.next()) {
                views.merge(rows.getString(1).toLowerCase(Locale.ROOT), String.valueOf(rows.getString(2)),
                        (one, other) -> one.isBlank() || other.isBlank() ? "" : one + " " + other);
            }
        }
        Set<String> names = words;
        while (!names.isEmpty()) {
            Set<String> nested = new HashSet<>();
            for (String name : names) {
                String definition = views.remove(name);
                if (definition == null) {
                    continue;
                }
                // The definition is empty without the SHOW VIEW privilege.
                if (definition.isBlank() || SqlText.locks(definition)
                        || WritingFunctions.isAnyRoutine(WritingFunctions.callsIn(definition), connection)) {
                    return true;
                }
                nested.addAll(SqlText.words(definition));
            }
            names = nested;
        }
        return false;
    }

    /** Whether an insert into one of these tables may fire a trigger. */
    public static boolean arePossibleInInsert(Set<String> tables, Connection connection) throws SQLException {
        if (!WITH_TRIGGER_CATALOG.contains(connection.getMetaData().getDatabaseProductName())) {
            return true;
        }
        try (Statement statement = connection.createStatement(); ResultSet rows = statement.executeQuery(TRIGGERS)) {
            while (rows.next()) {
                if (tables.contains(rows.getString(1).toLowerCase(Locale.ROOT))) {
                    return true;
                }
            }
        }
        return false;
    }
}
