package io.holdfast.cli.seata;

import io.holdfast.cli.jdbc.Database;
import io.holdfast.cli.seata.Finding.Status;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** The unique key of an undo log or fence table. Only that key stops a branch that its rollback has overtaken. */
final class BranchKeys {

    private static final String MYSQL_KEYS = "select group_concat(lower(column_name) order by column_name)"
            + " from information_schema.statistics where table_schema = database() and table_name = ?"
            + " and non_unique = 0 group by index_name";
    private static final String POSTGRES_KEYS = "select string_agg(attname, ',' order by attname) from pg_index"
            + " join pg_attribute on attrelid = indrelid and attnum = any((indkey::int2[])[0:indnkeyatts - 1])"
            + " where indrelid = ?::regclass and indisunique and indisvalid and indpred is null and indexprs is null"
            + " group by indexrelid";

    private BranchKeys() {
    }

    static List<Finding> check(Database database, String name) throws SQLException {
        if (!database.hasTable(name)) {
            return List.of();
        }
        boolean isPostgres = database.isPostgres();
        List<Finding> findings = new ArrayList<>();
        for (String table : isPostgres ? database.inEverySchema(name) : List.of(name)) {
            List<String> keys = database.column(isPostgres ? POSTGRES_KEYS : MYSQL_KEYS, table);
            if (!keys.contains("branch_id,xid") && !keys.contains("branch_id")) {
                findings.add(new Finding(Status.DEFECT, database.url() + " " + table
                        + ": add a unique key on (xid, branch_id), or a late branch survives its rollback"));
            }
        }
        return findings;
    }
}
