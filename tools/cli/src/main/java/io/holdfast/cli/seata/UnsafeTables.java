package io.holdfast.cli.seata;

import io.holdfast.cli.seata.Finding.Status;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The tables whose writes AT clients can fail to undo without an error. No server sees that, but the schema shows it. */
final class UnsafeTables {

    private static final String MYSQL_KEYS = " from information_schema.columns where table_schema = database() and column_key = 'PRI'";
    /** Clients drop the quotes of a name, and restore them only for the keywords that they know. */
    private static final String EXPRESSION = "'^[0-9]|[^[:alnum:]_]|^(current_(catalog|date|path|role|schema|time|timestamp|user)"
            + "|localtime(stamp)?|utc_(date|time|timestamp)|(session|system)_user|rownum|sysdate|true|false|null)$'";
    private static final String NAMESAKES = "with shape as (select c.oid, lower(relname) as name, concat("
            + "(select string_agg(attname || ' ' || atttypid, ',' order by attname) from pg_attribute where attrelid = c.oid and not attisdropped),"
            + " (select pg_get_constraintdef(oid) from pg_constraint where conrelid = c.oid and contype = 'p')) as form"
            + " from pg_class c where relkind in ('r', 'p') and relpersistence <> 't')"
            + " select oid::regclass from shape where name in (select name from shape group by name having count(distinct form) > 1)";
    private static final Pattern TRIGGER_GRANT = Pattern.compile(
            "^GRANT [A-Z_, ]*\\b(?:ALL PRIVILEGES|TRIGGER)\\b[A-Z_, ]* ON (?:\\*|[`\"](?<databases>[^`\"]+)[`\"])\\.\\* TO ");

    private static final List<UnsafeValue> UNSAFE_VALUES = List.of(
            new UnsafeValue("^tinyint[(]1[)]", "not in (0, 1)"),
            new UnsafeValue("^tinyint.*unsigned", "> " + Byte.MAX_VALUE),
            new UnsafeValue("^smallint.*unsigned", "> " + Short.MAX_VALUE),
            new UnsafeValue("^int.*unsigned", "> " + Integer.MAX_VALUE),
            new UnsafeValue("^bigint.*unsigned", "> " + Long.MAX_VALUE),
            new UnsafeValue("auto_increment", "= 0"),
            new UnsafeValue("^(date|timestamp)", "regexp '^0000|-00'"));

    private record UnsafeValue(String typePattern, String condition) {}

    /** Each query returns the names of tables. */
    private enum Defect {
        KEY_TYPE("a primary key of a type by which AT clients may not find or compare rows",
                "select table_name" + MYSQL_KEYS
                        + " and data_type not in ('tinyint', 'smallint',"
                        + " 'mediumint', 'int', 'bigint', 'decimal', 'char', 'varchar')",
                "select indrelid::regclass from pg_index join pg_attribute on attrelid = indrelid and attnum = any(indkey)"
                        + " join pg_class c on c.oid = indrelid where indisprimary and relkind in ('r', 'p')"
                        + " and relnamespace <> 'pg_catalog'::regnamespace and (indnatts > indnkeyatts or not indimmediate or atttypid <> all("
                        + "'{int2,int4,int8,numeric,bpchar,varchar,text,uuid}'::regtype[]))"),
        COLUMN_TYPE("a column that AT clients may not restore",
                "select table_name from information_schema.columns join information_schema.tables using (table_schema, table_name)"
                        + " where table_schema = database() and table_type <> 'VIEW'"
                        + " and (data_type not in ('tinyint', 'smallint', 'mediumint', 'int', 'bigint', 'decimal', 'double', 'char',"
                        + " 'varchar', 'tinytext', 'text', 'mediumtext', 'longtext', 'enum', 'varbinary',"
                        + " 'date', 'datetime', 'timestamp') and column_type <> 'bit(1)' or datetime_precision > 0"
                        + " or character_set_name not regexp '^(utf8|ascii|latin1)'"
                        + " or generation_expression <> '' or lower(extra) regexp 'invisible|on update' or table_type = 'SYSTEM VERSIONED')",
                "select attrelid::regclass from pg_attribute join pg_class c on c.oid = attrelid join pg_type t on t.oid = atttypid"
                        + " where relkind in ('r', 'p') and relnamespace <> 'pg_catalog'::regnamespace"
                        + " and relnamespace <> 'information_schema'::regnamespace and attnum > 0 and (typname not in ('int2',"
                        + " 'int4', 'int8', 'numeric', 'float8', 'bool', 'bpchar', 'varchar', 'text', 'uuid', 'bytea', 'jsonb', 'date',"
                        + " 'timestamp', 'timestamptz') or attgenerated <> '' or attidentity = 'a')"),
        COLUMN_NAME("a column name that AT clients may read as an expression",
                "select table_name from information_schema.columns join information_schema.tables using (table_schema, table_name)"
                        + " where table_schema = database() and table_type <> 'VIEW' and lower(column_name) regexp "
                        + EXPRESSION,
                "select attrelid::regclass from pg_attribute join pg_class c on c.oid = attrelid where relkind in ('r', 'p')"
                        + " and not attisdropped and attname::text collate \"default\" ~* " + EXPRESSION),
        STORAGE("an engine without durable transactions, or inheriting tables",
                "select table_name from information_schema.tables join information_schema.engines using (engine)"
                        + " where table_schema = database() and transactions <> 'YES'",
                "select inhparent::regclass from pg_inherits join pg_class c on c.oid = inhparent where relkind = 'r'"
                        + " union select oid::regclass from pg_class where relkind = 'f' or relkind = 'r' and relpersistence = 'u'"),
        CASCADE("children that a foreign key changes without an undo log",
                "select referenced_table_name from information_schema.referential_constraints"
                        + " where unique_constraint_schema = database() and (delete_rule not in ('RESTRICT', 'NO ACTION')"
                        + " or update_rule = 'SET NULL' or update_rule = 'CASCADE' and unique_constraint_name <> 'PRIMARY')",
                "select confrelid::regclass from pg_constraint join pg_index on indexrelid = conindid"
                        + " where confdeltype in ('c', 'n', 'd') or confupdtype in ('n', 'd') or confupdtype = 'c' and not indisprimary"),
        TRIGGER("a trigger or rule, which has no undo log and runs again in a rollback",
                "select event_object_table from information_schema.triggers where event_object_schema = database()",
                "select tgrelid::regclass from pg_trigger where not tgisinternal union select ev_class::regclass"
                        + " from pg_rewrite join pg_class c on c.oid = ev_class where relkind in ('r', 'p')");

        private final String description;
        private final String mysql;
        private final String postgres;

        Defect(String description, String mysql, String postgres) {
            this.description = description;
            this.mysql = mysql;
            this.postgres = postgres;
        }
    }

    private final Database database;
    private final List<String> accepted;
    private final List<String> clientTables;

    /** @param clientTables the undo log and the fence, whose columns no rollback restores */
    UnsafeTables(Database database, List<String> accepted, List<String> clientTables) {
        this.clientTables = clientTables;
        this.database = database;
        this.accepted = accepted;
    }

    List<Finding> check() throws SQLException {
        boolean isPostgres = database.url().isPostgres();
        List<Finding> findings = new ArrayList<>();
        for (Defect defect : Defect.values()) {
            findings.addAll(
                    report(defect.description, database.column(isPostgres ? defect.postgres : defect.mysql).stream()
                            .filter(table -> defect != Defect.COLUMN_TYPE || !isOfClient(table)).toList()));
        }
        if (isPostgres) {
            findings.addAll(report(
                    "a different table of that name in another schema or letter case, which clients before 2.2 confuse",
                    database.column(NAMESAKES)));
            findings.addAll(report("row security, which can hide rows from a rollback",
                    database.column("select oid::regclass from pg_class where relrowsecurity")));
        } else {
            findings.addAll(report("an unsigned primary key that can outgrow its signed type",
                    database.column("select table_name" + MYSQL_KEYS
                            + " and data_type in ('tinyint', 'smallint', 'int') and column_type like '%unsigned%'")));
            if (!hasTriggerPrivilege()) {
                findings.add(new Finding(Status.ERROR,
                        database.url() + ": foreign keys and triggers may be hidden; grant TRIGGER on the database"));
            }
        }
        return findings;
    }

    /** The only defect that also affects XA branches and fenced actions. */
    List<Finding> checkEngines() throws SQLException {
        return report(Defect.STORAGE.description,
                database.column(database.url().isPostgres() ? Defect.STORAGE.postgres : Defect.STORAGE.mysql));
    }

    private boolean hasTriggerPrivilege() throws SQLException {
        for (String grant : database.column("show grants")) {
            Matcher matcher = TRIGGER_GRANT.matcher(grant);
            if (matcher.find() && (matcher.group("databases") == null
                    || !database.column("select 1 from dual where database() like ?", matcher.group("databases"))
                            .isEmpty())) {
                return true;
            }
        }
        return false;
    }

    private boolean isOfClient(String table) {
        return clientTables.stream().anyMatch(table::equalsIgnoreCase) || table.startsWith("seata_state_");
    }

    /** Scans each table that can hold such a value, which is too slow for the pause of a switch. */
    List<Finding> checkValues() throws SQLException {
        if (database.url().isPostgres()) {
            return List.of();
        }
        List<String> tables = new ArrayList<>();
        for (String table : unaccepted(database.column("select table_name from information_schema.tables"
                + " where table_schema = database() and table_type = 'BASE TABLE'"))) {
            if (!isOfClient(table) && hasUnsafeValue(table)) {
                tables.add(table);
            }
        }
        return report(
                "values that AT clients cannot restore (zero dates or generated keys, TINYINT(1) other than 0 and 1, or unsigned"
                        + " numbers beyond the signed range)",
                tables);
    }

    private boolean hasUnsafeValue(String table) throws SQLException {
        List<String> conditions = new ArrayList<>();
        for (UnsafeValue value : UNSAFE_VALUES) {
            for (String column : database.column("select column_name from information_schema.columns"
                    + " where table_schema = database() and table_name = ? and concat(column_type, ' ', extra) regexp ?",
                    table,
                    value.typePattern())) {
                conditions.add(quote(column) + " " + value.condition());
            }
        }
        return !conditions.isEmpty() && !database
                .column("select 1 from " + quote(table) + " where " + String.join(" or ", conditions) + " limit 1")
                .isEmpty();
    }

    private static String quote(String name) {
        return "`" + name.replace("`", "``") + "`";
    }

    private List<String> unaccepted(List<String> tables) {
        return tables.stream().filter(table -> !accepted.contains(table)).distinct().sorted().toList();
    }

    private List<Finding> report(String defect, List<String> found) {
        List<String> tables = unaccepted(found);
        return tables.isEmpty()
                ? List.of()
                : List.of(new Finding(Status.BLOCKED, database.url() + ": tables with " + defect + ": "
                        + String.join(",", tables)
                        + ". Keep branches out of each or test its rollbacks, then add --accept-table"));
    }
}
