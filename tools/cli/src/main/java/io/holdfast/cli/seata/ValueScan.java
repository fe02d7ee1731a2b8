package io.holdfast.cli.seata;

import io.holdfast.cli.jdbc.Database;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Scans tables for values that their drivers change or cannot write back. */
record ValueScan(Database database) {

    static final String DEFECT = "values that the client cannot restore: zero dates or generated keys, TINYINT(1) other"
            + " than 0 and 1, an unsigned INT or BIGINT beyond the signed range, or a numeric that is not finite";

    private static final List<UnsafeValue> MYSQL_VALUES = List.of(
            new UnsafeValue("^tinyint[(]1[)]", "not in (0, 1)"),
            new UnsafeValue("^int.*unsigned", "> " + Integer.MAX_VALUE),
            new UnsafeValue("^bigint.*unsigned", "> " + Long.MAX_VALUE),
            new UnsafeValue("auto_increment", "= 0"),
            new UnsafeValue("^(date|timestamp)", "regexp '^0000|-00'"));
    private static final List<UnsafeValue> POSTGRES_VALUES = List.of(
            new UnsafeValue("^numeric$", "::text in ('NaN', 'Infinity', '-Infinity')"));

    private record UnsafeValue(String typePattern, String condition) {}

    List<String> findTables(Predicate<String> isIncluded) throws SQLException {
        List<String> tables = new ArrayList<>();
        for (String table : database.column("select table_name from information_schema.tables"
                + " where table_schema = ? and table_type = 'BASE TABLE'", database.currentSchema())) {
            if (isIncluded.test(table) && hasUnsafeValue(table)) {
                tables.add(table);
            }
        }
        return tables;
    }

    private boolean hasUnsafeValue(String table) throws SQLException {
        boolean isPostgres = database.isPostgres();
        List<String> conditions = new ArrayList<>();
        for (UnsafeValue value : isPostgres ? POSTGRES_VALUES : MYSQL_VALUES) {
            for (String column : database.column("select column_name from information_schema.columns"
                    + " where table_schema = ? and table_name = ? and "
                    + (isPostgres ? "data_type ~ ?" : "concat(column_type, ' ', extra) regexp ?"),
                    database.currentSchema(), table, value.typePattern())) {
                conditions.add(database.quote(column) + " " + value.condition());
            }
        }
        return !conditions.isEmpty() && !database
                .column("select 1 from " + database.quote(table) + " where " + String.join(" or ", conditions)
                        + " limit 1")
                .isEmpty();
    }
}
