package io.holdfast.agent.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Finds the calls of stored functions and procedures that may read tables. Thread-safe. */
public final class ReadingRoutines {

    /** Selects their object ids in PostgreSQL. */
    public static final String POSTGRES_IDS = "select p.oid from pg_proc p join pg_language l on l.oid = prolang"
            + " where provolatile <> 'i' and lanname not in ('c', 'internal')"
            + " and pronamespace not in ('pg_catalog'::regnamespace, 'information_schema'::regnamespace)";

    private static final String POSTGRES = "select lower(proname) from pg_proc where oid in (" + POSTGRES_IDS + ")";
    private static final String MYSQL = "select lower(routine_name) from information_schema.routines"
            + " where routine_schema <> 'sys' and sql_data_access <> 'NO SQL'";
    private static final RecentVerdicts<Set<String>> KNOWN = new RecentVerdicts<>();

    private ReadingRoutines() {
    }

    public static List<String> in(Tokens sql, Connection connection, boolean isPostgres) throws SQLException {
        List<String> calls = sql.calls();
        if (!calls.isEmpty()) {
            // With the calls in the key, a routine is found at its first use, however new it is.
            calls.retainAll(KNOWN.get(Arrays.asList(connection.getMetaData().getURL(), calls.toString()),
                    () -> new HashSet<>(Queries.column(connection, isPostgres ? POSTGRES : MYSQL))));
        }
        return calls;
    }
}
