package io.holdfast.agent.table;

import io.holdfast.agent.sql.ReadingRoutines;
import io.holdfast.agent.sql.RecentVerdicts;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;

/** Finds the stored code that a write runs without naming it, also in partitions and through cascades. Thread-safe. */
public final class ImplicitRoutines {

    private static final String POSTGRES = "with recursive t(id) as (select oid from pg_class where lower(relname) = ?"
            + " union select child from t join (select inhparent, inhrelid from pg_inherits union all"
            + " select confrelid, conrelid from pg_constraint where confdeltype in ('c', 'n', 'd') or confupdtype in ('c', 'n', 'd'))"
            + " e(parent, child) on parent = id)"
            + " select lower(tgname) from t join pg_trigger on tgrelid = id and not tgisinternal"
            + " union select lower(polname) from t join pg_policy on polrelid = id"
            + " union select lower(case ev_type when '1' then relname else rulename end) from t"
            + " join pg_rewrite on ev_class = id join pg_class c on c.oid = id"
            + " union select lower(proname) from pg_depend join pg_proc p on p.oid = refobjid and p.tableoid = refclassid"
            + " where (classid, objid) in (select d.tableoid, d.oid from t join pg_attrdef d on adrelid = id"
            + " union all select k.tableoid, k.oid from t join pg_constraint k on conrelid = id"
            + " or contypid in (select atttypid from pg_attribute where attrelid = id and not attisdropped)"
            + " union all select 'pg_type'::regclass::oid, atttypid from t join pg_attribute on attrelid = id)"
            + " and p.oid in (" + ReadingRoutines.POSTGRES_IDS + ")";
    private static final String MYSQL = "select lower(trigger_name) from information_schema.triggers where lower(event_object_table) = ?";
    private static final RecentVerdicts<List<String>> KNOWN = new RecentVerdicts<>();

    private ImplicitRoutines() {
    }

    /** The names of triggers, rules, policies, views and functions, for the tables of this lowercase name in any schema. */
    public static List<String> of(String table, Connection connection, boolean isPostgres) throws SQLException {
        return KNOWN.get(Arrays.asList(connection.getMetaData().getURL(), table), () -> {
            Catalog catalog = Catalog.of(connection, isPostgres);
            TableAdmission.requireVisibleTriggers(catalog, catalog.currentSchema(), table);
            return catalog.column(isPostgres ? POSTGRES : MYSQL, table);
        });
    }
}
