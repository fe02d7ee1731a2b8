package io.holdfast.agent.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Finds the views that a statement names. A new one is noticed within a few seconds. Thread-safe. */
public final class Views {

    private static final String MYSQL = "select lower(concat(table_schema, '.', table_name)) from information_schema.tables"
            + " where table_type = 'VIEW' and table_schema not in ('sys', 'mysql')";
    /** A view on the search path is also listed with an empty schema. */
    private static final String POSTGRES = "select lower(qualifier || '.' || relname) from pg_class c"
            + " join pg_namespace n on n.oid = relnamespace, unnest(array[nspname::text, '']) qualifier where relkind = 'v'"
            + " and nspname not in ('pg_catalog', 'information_schema') and (qualifier <> '' or pg_table_is_visible(c.oid))";
    private static final RecentVerdicts<Set<String>> KNOWN = new RecentVerdicts<>();

    private Views() {
    }

    /** Without their schemas. A column with the name of a view also counts. */
    public static List<String> namedIn(Tokens sql, Connection connection) throws SQLException {
        Set<String> views = KNOWN.get(Collections.singletonList(connection.getMetaData().getURL()),
                () -> new HashSet<>(Queries.column(connection, sql.isPostgres ? POSTGRES : MYSQL)));
        String schema = views.isEmpty() || sql.isPostgres
                ? ""
                : String.valueOf(connection.getCatalog()).toLowerCase(Locale.ROOT);
        return IntStream.range(1, sql.size())
                .filter(i -> sql.isName(i)
                        && views.contains((i > 1 && sql.is(i - 1, ".") ? sql.name(i - 2) : schema) + "." + sql.name(i)))
                .mapToObj(sql::name).collect(Collectors.toList());
    }
}
