package io.holdfast.spring.internal.jdbc;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The views of PostgreSQL, MariaDB or MySQL.
 *
 * @param definitions by name, in lower case. One is blank if the user may not read it. On PostgreSQL it only lists the tables and calls
 */
record Views(Map<String, String> definitions) {

    static final Views NONE = new Views(Map.of());

    /** Unlike {@code pg_views}, it locks no table. */
    static final String POSTGRESQL = "select v.relname, string_agg(coalesce(p.proname || '()', t.relname::text), ' ')"
            + " from pg_class v join pg_rewrite r on r.ev_class = v.oid"
            + " join pg_depend d on d.classid = 'pg_rewrite'::regclass and d.objid = r.oid"
            + " left join pg_proc p on d.refclassid = 'pg_proc'::regclass and p.oid = d.refobjid"
            + " left join pg_class t on d.refclassid = 'pg_class'::regclass and t.oid = d.refobjid"
            + " where v.relkind = 'v' and v.oid >= 16384 group by v.oid, v.relname";
    static final String MARIADB = "select table_name, view_definition from information_schema.views"
            + " where table_schema <> 'sys' and table_schema <> 'mysql'";

    /** @param catalog one of the queries of this class */
    static Views read(String catalog, Connection connection) throws SQLException {
        Map<String, String> definitions = new HashMap<>();
        try (Statement statement = connection.createStatement(); ResultSet rows = statement.executeQuery(catalog)) {
            while (rows.next()) {
                definitions.merge(rows.getString(1).toLowerCase(Locale.ROOT), String.valueOf(rows.getString(2)),
                        (one, other) -> one.isBlank() || other.isBlank() ? "" : one + " " + other);
            }
        }
        return new Views(definitions);
    }

    /** Whether a statement with these {@link SqlText#words words} reaches such a definition, also through other views. */
    boolean reach(Set<String> words, Predicate<String> isWanted) {
        return reachedBy(words).stream().anyMatch(isWanted);
    }

    /** The definitions that it reaches. */
    List<String> reachedBy(Set<String> words) {
        List<String> reached = new ArrayList<>();
        Set<String> visited = new HashSet<>();
        Deque<String> names = new ArrayDeque<>(words);
        while (!names.isEmpty()) {
            String name = names.remove();
            String definition = definitions.get(name);
            if (definition != null && visited.add(name)) {
                reached.add(definition);
                names.addAll(SqlText.words(definition));
            }
        }
        return reached;
    }
}
