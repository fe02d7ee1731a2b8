package io.holdfast.agent.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Finds the calls of stored functions and procedures that may read tables. Thread-safe. */
public final class ReadingRoutines {

    /** Selects the built-in and extension functions of PostgreSQL that take a query or a table as text. */
    static final String TAKES_QUERY = "proname ~ '^((query|table|schema|database|cursor)_to_xml|ts_stat$|ts_rewrite$|crosstab[234]?$|connectby$|xpath_table$|dblink)'";

    /** Selects their object ids in PostgreSQL. */
    public static final String POSTGRES_IDS = "select p.oid from pg_proc p join pg_language l on l.oid = prolang"
            + " where provolatile <> 'i' and " + WritingFunctions.CAN_USE_TABLES
            + " and pronamespace not in ('pg_catalog'::regnamespace, 'information_schema'::regnamespace)"
            + " or " + TAKES_QUERY;

    private static final String POSTGRES = "select lower(proname), (" + WritingFunctions.TAKES_ROW
            + ")::text from pg_proc where oid in (" + POSTGRES_IDS + ")";
    private static final String MYSQL = "select lower(routine_name), 'false' from information_schema.routines"
            + " where routine_schema <> 'sys' and sql_data_access <> 'NO SQL'";
    /** Whether each routine can be called like a column. */
    private static final RecentVerdicts<Map<String, Boolean>> KNOWN = new RecentVerdicts<>();

    private ReadingRoutines() {
    }

    public static List<String> in(Tokens sql, Connection connection, boolean isPostgres) throws SQLException {
        List<String> calls = sql.calls();
        if (calls.isEmpty() && !(isPostgres && sql.contains("."))) {
            return calls;
        }
        // With the calls in the key, a routine is found at its first use, however new it is.
        Map<String, Boolean> routines = KNOWN.get(Arrays.asList(connection.getMetaData().getURL(), calls.toString()),
                () -> Queries.rows(connection, isPostgres ? POSTGRES : MYSQL, Collections.emptyList()).stream()
                        .collect(Collectors.toMap(row -> row.get(0), row -> Boolean.valueOf(row.get(1)),
                                Boolean::logicalOr)));
        return IntStream.range(0, sql.size())
                .filter(i -> sql.isCall(i)
                        ? routines.containsKey(sql.name(i))
                        : sql.is(i - 1, ".") && routines.getOrDefault(sql.name(i), false))
                .mapToObj(sql::name).collect(Collectors.toList());
    }
}
