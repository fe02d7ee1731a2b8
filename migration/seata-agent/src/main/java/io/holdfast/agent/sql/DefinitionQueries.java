package io.holdfast.agent.sql;

import java.util.Arrays;
import java.util.List;

/**
 * The catalog queries of {@link StoredDefinitions}. Each row has a {@link Reference.Kind}, a name, SQL that names what it uses or is empty if
 * that is hidden, and optionally the database of that SQL.
 */
final class DefinitionQueries {

    /** Names the relation or function on which a row of {@code pg_depend} depends. */
    private static final String DEPENDENCY = "coalesce('select from ' || quote_ident(t.relname), 'select ' || quote_ident(f.proname) || '()')";
    private static final String DEPENDENCIES = " left join pg_class t on refclassid = 'pg_class'::regclass and t.oid = refobjid"
            + " left join pg_proc f on refclassid = 'pg_proc'::regclass and f.oid = refobjid where coalesce(t.oid, f.oid) is not null";
    /** {@code pg_get_viewdef} would lock the tables of every view. */
    private static final String VIEWS_AND_RULES = "select distinct"
            + " (array['TABLE', 'UPDATE', 'INSERTION', 'DELETION'])[ev_type::text::int], lower(v.relname), "
            + DEPENDENCY
            + " from pg_class v join pg_rewrite r on ev_class = v.oid"
            + " join pg_depend on classid = 'pg_rewrite'::regclass and objid = r.oid and refobjid <> v.oid"
            + DEPENDENCIES
            + " and v.relnamespace not in ('pg_catalog'::regnamespace, 'information_schema'::regnamespace)";
    private static final String POLICIES = "select 'TABLE', lower(v.relname), " + DEPENDENCY
            + " from pg_class v join pg_policy r on polrelid = v.oid"
            + " join pg_depend on classid = 'pg_policy'::regclass and objid = r.oid and refobjid <> v.oid"
            + DEPENDENCIES;
    private static final String DEFAULTS = "select e, lower(v.relname), " + DEPENDENCY
            + " from unnest(array['INSERTION', 'UPDATE']) e cross join pg_class v"
            + " join (select tableoid, oid, adrelid from pg_attrdef union all select tableoid, oid, conrelid from pg_constraint)"
            + " d(catalog, id, relation) on relation = v.oid join pg_depend on classid = catalog and objid = id"
            + DEPENDENCIES
            + " and t.oid is null";
    private static final String PARTITIONS = "select 'TABLE', lower(c.relname), 'select from ' || quote_ident(p.relname) from pg_inherits"
            + " join pg_class c on c.oid = inhrelid join pg_class p on p.oid = inhparent and p.relkind in ('r', 'p')";
    private static final String ROUTINES = "select 'ROUTINE', lower(proname), case when lanname in ('sql', 'plpgsql') then prosrc else '' end"
            + " from pg_proc f join pg_language g on g.oid = prolang where f.oid in (" + ReadingRoutines.POSTGRES_IDS
            + ") and (lanname <> 'c' or " + ReadingRoutines.TAKES_QUERY + ")";
    /** A write of a parent also runs the triggers of its partitions. */
    private static final String TRIGGERS = "select e, lower(relname), 'select ' || quote_ident(proname) || '()' from pg_trigger"
            + " join (values ('INSERTION', 4), ('DELETION', 40), ('UPDATE', 16)) t(e, bits) on tgtype & bits <> 0 and not tgisinternal"
            + " join pg_proc f on f.oid = tgfoid left join pg_inherits on inhrelid = tgrelid"
            + " cross join unnest(array[tgrelid, inhparent]) id join pg_class c on c.oid = id";
    private static final String CASCADES = "select distinct e, lower(p.relname || case e when 'DELETION' then '' else '.' || a.attname end),"
            + " case e || rule when 'DELETIONc' then 'delete from ' || quote_ident(c.relname)"
            + " else 'update ' || quote_ident(c.relname) || ' set ' || quote_ident(b.attname) || ' = null' end from pg_constraint"
            + " cross join lateral (values ('DELETION', confdeltype::text), ('KEY_UPDATE', confupdtype::text)) r(e, rule)"
            + " cross join unnest(confkey, conkey) k(referenced, referencing)"
            + " join pg_class p on p.oid = confrelid join pg_attribute a on a.attrelid = p.oid and a.attnum = referenced"
            + " join pg_class c on c.oid = conrelid join pg_attribute b on b.attrelid = c.oid and b.attnum = referencing"
            + " where rule in ('c', 'n', 'd')";
    private static final String FOREIGN_TABLES = "select 'TABLE', lower(relname), 'select from ' || quote_ident(coalesce("
            + "(select substr(o, 12) from unnest(ftoptions) o where o like 'table_name=%'), relname)),"
            + " coalesce((select substr(o, 8) from unnest(srvoptions || ftoptions) o where o like 'dbname=%' limit 1), current_database())"
            + " from pg_foreign_table join pg_class c on c.oid = ftrelid join pg_foreign_server s on s.oid = ftserver";

    static final List<String> POSTGRES = Arrays.asList(
            String.join(" union all ", VIEWS_AND_RULES, POLICIES, DEFAULTS, PARTITIONS, ROUTINES, TRIGGERS, CASCADES),
            FOREIGN_TABLES);

    /** Each parameter is the database. A user without the privilege sees no definition. */
    static final List<String> MYSQL = Arrays.asList(
            "select 'TABLE', lower(table_name), coalesce(view_definition, '') from information_schema.views where table_schema = ?",
            "select 'ROUTINE', lower(routine_name), coalesce(routine_definition, '')"
                    + " from information_schema.routines where routine_schema = ? and sql_data_access <> 'NO SQL'",
            "select elt(field(event_manipulation, 'INSERT', 'UPDATE', 'DELETE'), 'INSERTION', 'UPDATE', 'DELETION'),"
                    + " lower(event_object_table), coalesce(action_statement, '') from information_schema.triggers"
                    + " where event_object_schema = ?",
            "select 'DELETION', lower(referenced_table_name), concat(if(delete_rule = 'CASCADE', 'delete from `', 'update `'),"
                    + " table_name, '`') from information_schema.referential_constraints"
                    + " where constraint_schema = ? and delete_rule not in ('RESTRICT', 'NO ACTION')",
            "select 'KEY_UPDATE', lower(concat(k.referenced_table_name, '.', referenced_column_name)),"
                    + " concat('update `', k.table_name, '` set `', column_name, '` = null')"
                    + " from information_schema.referential_constraints r join information_schema.key_column_usage k"
                    + " on k.table_schema = r.constraint_schema and k.table_name = r.table_name and k.constraint_name = r.constraint_name"
                    + " where r.constraint_schema = ? and k.table_schema = ? and update_rule not in ('RESTRICT', 'NO ACTION') and referenced_column_name is not null");

    /** Unlike the others, it returns only names. */
    static final String MYSQL_REMOTE_TABLES = "select lower(table_name) from information_schema.tables"
            + " where table_schema = ? and engine in ('FEDERATED', 'CONNECT', 'SPIDER')";

    private DefinitionQueries() {
    }
}
