package io.holdfast.agent.table;

import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.sql.RecentVerdicts;
import io.holdfast.agent.sql.TableReferences;
import io.holdfast.agent.sql.Tokens;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;

/** Finds the writes that PostgreSQL commits, but loses in a crash. Thread-safe. */
public final class UnloggedTables {

    private static final String QUERY = "with recursive t(id) as (select oid from pg_class where lower(relname) = ?"
            + " union select inhrelid from t join pg_inherits on inhparent = id)"
            + " select relname from t join pg_class c on c.oid = id where relkind = 'r' and relpersistence = 'u'";
    private static final RecentVerdicts<List<String>> KNOWN = new RecentVerdicts<>();

    private UnloggedTables() {
    }

    /** Whether the first table of a write, or one of its partitions, is unlogged in any schema. */
    public static boolean includeTargetOf(Tokens write, Connection connection) throws SQLException {
        List<String> tables = TableReferences.in(write);
        if (tables.isEmpty() || Waiver.UNMANAGED_TABLES.lists(tables.get(0)) || Waiver.NON_DURABLE_COMMITS.isSet()) {
            return false;
        }
        return !KNOWN.get(Arrays.asList(connection.getMetaData().getURL(), tables.get(0)),
                () -> Catalog.of(connection, true).column(QUERY, tables.get(0))).isEmpty();
    }
}
