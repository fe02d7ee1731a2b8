package io.holdfast.spring.internal.jdbc;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collections;
import java.util.Locale;
import java.util.Set;

/** Finds the views and triggers through which a statement can lock rows although its text shows no lock. It reads the catalog each time. */
public final class ImplicitLocks {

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
        Set<String> routines = WritingFunctions.routinesOf(connection);
        return Views.read(Views.MARIADB, connection).reach(words, definition -> definition.isBlank()
                || SqlText.locks(definition) || !Collections.disjoint(routines, WritingFunctions.callsIn(definition)));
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
