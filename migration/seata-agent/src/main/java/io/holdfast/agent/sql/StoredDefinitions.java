package io.holdfast.agent.sql;

import io.holdfast.agent.cache.Recent;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The views, partitions and routines of one database, with the names that each uses. A partition uses its parent. Immutable. */
public final class StoredDefinitions {

    /** {@code pg_get_viewdef} would lock the tables of every view. */
    private static final String POSTGRES = "select distinct 'TABLE', lower(v.relname),"
            + " coalesce('select from ' || quote_ident(t.relname), 'select ' || quote_ident(f.proname) || '()')"
            + " from pg_class v join pg_rewrite r on ev_class = v.oid"
            + " join pg_depend on classid = 'pg_rewrite'::regclass and objid = r.oid and refobjid <> v.oid"
            + " left join pg_class t on refclassid = 'pg_class'::regclass and t.oid = refobjid"
            + " left join pg_proc f on refclassid = 'pg_proc'::regclass and f.oid = refobjid"
            + " where v.relkind in ('v', 'm') and coalesce(t.oid, f.oid) is not null"
            + " and v.relnamespace not in ('pg_catalog'::regnamespace, 'information_schema'::regnamespace)"
            + " union all select 'TABLE', lower(c.relname), 'select from ' || quote_ident(p.relname) from pg_inherits"
            + " join pg_class c on c.oid = inhrelid join pg_class p on p.oid = inhparent and p.relkind in ('r', 'p')"
            + " union all select 'ROUTINE', lower(proname), case when lanname in ('sql', 'plpgsql') then prosrc else '' end"
            + " from pg_proc f join pg_language g on g.oid = prolang where f.oid in (" + ReadingRoutines.POSTGRES_IDS
            + ") and (lanname <> 'c' or " + ReadingRoutines.TAKES_QUERY + ")";
    /** A user without the privilege sees no definition. */
    private static final String MYSQL_VIEWS = "select 'TABLE', lower(table_name), coalesce(view_definition, '')"
            + " from information_schema.views where table_schema = ?";
    private static final String MYSQL_ROUTINES = "select 'ROUTINE', lower(routine_name), coalesce(routine_definition, '')"
            + " from information_schema.routines where routine_schema = ? and sql_data_access <> 'NO SQL'";

    private static final RecentVerdicts<StoredDefinitions> KNOWN = new RecentVerdicts<>();
    private static final Recent<Boolean> USED_NAMES = new Recent<>();

    private final Map<List<Object>, List<Reference>> uses = new HashMap<>();

    private StoredDefinitions(Connection connection, Database database, boolean isPostgres) throws SQLException {
        for (String query : isPostgres
                ? Collections.singletonList(POSTGRES)
                : Arrays.asList(MYSQL_VIEWS, MYSQL_ROUTINES)) {
            for (List<String> row : Queries.rows(connection, query,
                    isPostgres ? Collections.emptyList() : Collections.singletonList(database.name))) {
                uses.computeIfAbsent(Arrays.asList(Reference.Kind.valueOf(row.get(0)), row.get(1)),
                        key -> new ArrayList<>()).addAll(usesOf(row.get(2), database, isPostgres));
            }
        }
    }

    /** What a view or routine uses directly; empty for any other name. A definition is found at the first use of its name. */
    public static List<Reference> usedBy(Reference reference, Connection connection, boolean isPostgres)
            throws SQLException {
        List<String> key = Arrays.asList(connection.getMetaData().getURL(), reference.database.name);
        if (USED_NAMES.add(key + reference.name, true)) {
            KNOWN.forget(key);
        }
        return KNOWN.get(key, () -> new StoredDefinitions(connection, reference.database, isPostgres)).uses
                .getOrDefault(Arrays.asList(reference.kind, reference.name), Collections.emptyList()).stream()
                .map(used -> used.through(reference)).collect(Collectors.toList());
    }

    /** The table, and those whose rows it shares as a view or partition. */
    public static List<Reference> withBaseTables(Reference table, Connection connection, boolean isPostgres)
            throws SQLException {
        List<Reference> tables = new ArrayList<>(Collections.singleton(table));
        for (int i = 0; i < tables.size(); i++) {
            for (Reference used : usedBy(tables.get(i), connection, isPostgres)) {
                if (used.kind == Reference.Kind.TABLE && !tables.contains(used)) {
                    tables.add(used);
                }
            }
        }
        return tables;
    }

    private static List<Reference> usesOf(String definition, Database database, boolean isPostgres) {
        // Any expression of PL/pgSQL is a query without its keyword.
        List<Tokens> statements = Tokens
                .split(isPostgres ? "select " + definition.replace(";", "; select ") : definition, isPostgres);
        List<Reference> references = new ArrayList<>();
        if (definition.isEmpty() || statements.stream().anyMatch(sql -> sql.contains("execute"))) {
            references.add(new Reference(Reference.Kind.UNKNOWN_TABLES, database, "", Effect.NONE));
        }
        for (Tokens sql : statements) {
            references.addAll(Reference.in(sql, database, sql.hasWriteKeyword() ? Effect.WRITE : Effect.NONE));
        }
        return references;
    }
}
