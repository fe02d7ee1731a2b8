package io.holdfast.agent.statement;

import io.holdfast.agent.hook.Members;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collections;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;

/** The stored functions of a database that are not declared as read-only. No undo log covers their writes. Immutable. */
final class WritingFunctions {

    private static final String POSTGRES = "select proname from pg_proc p join pg_language l on l.oid = p.prolang"
            + " where provolatile = 'v' and (proname ~ '^(dblink|lowrite|lo_(?!get))'"
            + " or lanname not in ('c', 'internal') and pronamespace <> 'pg_catalog'::regnamespace)";
    private static final String MYSQL = "select routine_name from information_schema.routines where routine_type = 'FUNCTION'"
            + " and routine_schema <> 'sys' and sql_data_access not in ('NO SQL', 'READS SQL DATA')";
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final Map<Object, WritingFunctions> BY_DATA_SOURCE = Collections
            .synchronizedMap(new WeakHashMap<>());

    private final Set<String> names = new HashSet<>();
    private final long readAtNanos = System.nanoTime();

    private WritingFunctions(Connection connection, boolean isPostgres) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement(isPostgres ? POSTGRES : MYSQL);
                ResultSet rows = query.executeQuery()) {
            while (rows.next()) {
                names.add(rows.getString(1).toLowerCase(Locale.ROOT));
            }
        }
    }

    static void requireNone(Set<String> called, Object connectionProxy, boolean isPostgres) throws SQLException {
        if (called.isEmpty()) {
            return;
        }
        Object source = Members.get(connectionProxy, "getDataSourceProxy");
        WritingFunctions functions = BY_DATA_SOURCE.get(source);
        if (functions == null || System.nanoTime() - functions.readAtNanos > MAX_AGE_NANOS) {
            functions = new WritingFunctions((Connection) Members.get(connectionProxy, "getTargetConnection"),
                    isPostgres);
            BY_DATA_SOURCE.put(source, functions);
        }
        for (String name : called) {
            if (functions.names.contains(name)) {
                throw new Unverifiable(
                        "the writes of the function " + name + " would not be undone. If it has none, declare it as "
                                + (isPostgres ? "STABLE" : "READS SQL DATA"));
            }
        }
    }
}
