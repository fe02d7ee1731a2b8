package io.holdfast.agent.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The stored functions of a database that are not declared as read-only, and the views that call them. Immutable. */
public final class WritingFunctions {

    /** Selects the functions of PostgreSQL that can run SQL. The listed extensions of its distribution use no table of the application. */
    static final String CAN_USE_TABLES = "lanname <> 'internal' and coalesce(probin, '') !~ '^[$]libdir/(uuid-ossp|pgcrypto|pg_trgm"
            + "|unaccent|citext|hstore|ltree|_int|isn|cube|earthdistance|btree_gist|btree_gin|pg_stat_statements)$'";

    /** Selects their object ids in PostgreSQL. */
    public static final String POSTGRES_IDS = "select p.oid from pg_proc p join pg_language l on l.oid = p.prolang"
            + " where provolatile = 'v' and (proname ~ '^(dblink|pg_notify|pg_logical_emit|lowrite|lo_(?!get))'"
            + " or " + CAN_USE_TABLES + " and pronamespace <> 'pg_catalog'::regnamespace)";

    /** Selects the functions that PostgreSQL can also call like a column, as {@code t.name}. */
    static final String TAKES_ROW = "proargtypes[0] in (select oid from pg_type where typtype in ('c', 'p'))";

    private static final String POSTGRES = "with recursive w(id) as (" + POSTGRES_IDS + " union select ev_class from w"
            + " join pg_depend on refobjid = id and classid = 'pg_rewrite'::regclass join pg_rewrite r on r.oid = objid"
            + " join pg_class c on c.oid = ev_class and relkind = 'v')"
            + " select proname, false from w join pg_proc p on p.oid = id"
            + " union select proname, true from w join pg_proc p on p.oid = id where " + TAKES_ROW
            + " union select relname, true from w join pg_class c on c.oid = id";
    private static final String MYSQL_FUNCTIONS = "select routine_name, false from information_schema.routines where routine_type = 'FUNCTION'"
            + " and routine_schema <> 'sys' and sql_data_access not in ('NO SQL', 'READS SQL DATA')";
    private static final String MYSQL_VIEWS = "select table_name, coalesce(view_definition, '') from information_schema.views where table_schema = database()";
    private static final RecentVerdicts<WritingFunctions> KNOWN = new RecentVerdicts<>();

    private final Set<String> functions = new HashSet<>();
    /** Includes the functions that need no parentheses. */
    private final Set<String> views = new HashSet<>();

    private WritingFunctions(Connection connection, boolean isPostgres) throws SQLException {
        for (List<String> row : Queries.rows(connection, isPostgres ? POSTGRES : MYSQL_FUNCTIONS,
                Collections.emptyList())) {
            (row.get(1).startsWith("t") ? views : functions).add(row.get(0).toLowerCase(Locale.ROOT));
        }
        if (!isPostgres && !functions.isEmpty()) {
            addMysqlViews(connection);
        }
    }

    /** Returns those that a statement names. */
    public static Stream<String> in(Tokens sql, Connection connection, boolean isPostgres) throws SQLException {
        if (sql.is(0, "show", "set") && !sql.contains("select") || !sql.contains("(") && !sql.contains("from")) {
            // This includes the statements with which a driver initializes its connection.
            return Stream.empty();
        }
        return KNOWN.get(Arrays.asList(connection.getMetaData().getURL(), sql.calls().toString()),
                () -> new WritingFunctions(connection, isPostgres)).in(sql);
    }

    private Stream<String> in(Tokens sql) {
        return IntStream.range(0, sql.size())
                .filter(i -> sql.isName(i) && (sql.isCall(i) ? functions : views).contains(sql.name(i)))
                .mapToObj(sql::name);
    }

    private void addMysqlViews(Connection connection) throws SQLException {
        Map<String, Tokens> definitions = new HashMap<>();
        for (List<String> row : Queries.rows(connection, MYSQL_VIEWS, Collections.emptyList())) {
            Tokens.split(row.get(1), false).forEach(sql -> definitions.put(row.get(0).toLowerCase(Locale.ROOT), sql));
        }
        for (boolean hasGrown = true; hasGrown;) {
            hasGrown = definitions.entrySet()
                    .removeIf(view -> in(view.getValue()).findAny().isPresent() && views.add(view.getKey()));
        }
    }
}
