package io.holdfast.cli.seata;

import io.holdfast.cli.jdbc.Database;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A property of a table because of which Seata's AT client fails to undo a write, with any coordinator. */
enum TableDefect {

    KEY_TYPE(
            "a primary key by which the client does not find its rows, so a rollback is blocked or keeps an inserted row."
                    + " Use an integer or text key",
            Source.COLUMNS,
            "column_key = 'PRI' and (data_type in ('uuid', 'float', 'double') or data_type regexp 'binary|blob')",
            "exists (select from pg_index where attnum = any(indkey) and indrelid = c.oid and indisprimary"
                    + " and (indnatts > indnkeyatts or not indimmediate or typname in ('bytea', 'float4', 'float8')))"),
    COLUMN_TYPE("a column whose values the client cannot record or restore. Change its type",
            Source.COLUMNS,
            "data_type = 'year' or data_type = 'time' and datetime_precision > 0 or lower(extra) like '%invisible%'",
            "typname in ('timetz', 'money', 'xml', '_int2', '_int4', '_int8') or typtype = 'e'"
                    + " or typname = 'time' and atttypmod <> 0"),
    GENERATED_COLUMN("a generated column, which fails the rollback of a DELETE. Delete such rows outside AT branches",
            Source.COLUMNS, "generation_expression <> ''",
            "attgenerated <> '' or attidentity = 'a'"),
    FRACTIONS("fractions of seconds, which a rollback through MySQL's driver drops on MariaDB. Use MariaDB's driver",
            Source.COLUMNS,
            "data_type in ('datetime', 'timestamp') and datetime_precision > 0 and version() like '%MariaDB%'",
            null),
    COLUMN_NAME("a column name that the client reads as an expression. Rename it",
            Source.COLUMNS, "lower(column_name) regexp " + TableDefect.EXPRESSION,
            "lower(attname) = 'user' or attname::text collate \"default\" ~* " + TableDefect.EXPRESSION),
    VERSIONING("system versioning, whose history keeps the writes of a rollback",
            Source.TABLES, "table_type = 'SYSTEM VERSIONED'",
            null),
    STORAGE("an engine without durable transactions, or inheriting tables. Use an ordinary table",
            Source.TABLES, "engine in (select engine from information_schema.engines where transactions <> 'YES')",
            "relkind = 'f' or relkind = 'r' and (relpersistence = 'u' or exists (select from pg_inherits where inhparent = c.oid))"),
    CASCADE("children that a foreign key changes without an undo log. Change the children explicitly first",
            Source.REFERENCES, "delete_rule not in ('RESTRICT', 'NO ACTION') or update_rule = 'SET NULL'"
                    + " or update_rule = 'CASCADE' and unique_constraint_name <> 'PRIMARY'",
            "exists (select from pg_constraint join pg_index on indexrelid = conindid where confrelid = c.oid"
                    + " and (confdeltype in ('c', 'n', 'd') or confupdtype in ('n', 'd') or confupdtype = 'c' and not indisprimary))"),
    TRIGGER("a trigger or rule, whose other writes have no undo log, and which runs again in a rollback",
            Source.TRIGGERS, "true",
            "exists (select from pg_trigger where tgrelid = c.oid and not tgisinternal)"
                    + " or exists (select from pg_rewrite where ev_class = c.oid)"),
    ROW_SECURITY("row security, which can hide rows from a rollback. Exempt the user of the application",
            Source.TABLES, null,
            "relrowsecurity"),
    NAMESAKE("a different table of that name in another schema or letter case, which clients before 2.2 confuse."
            + " Upgrade the client",
            Source.TABLES, null,
            "lower(relname) in (select lower(relname) from pg_class o where relkind in ('r', 'p') and relpersistence <> 't'"
                    + " group by 1 having count(distinct concat((select string_agg(attname || ' ' || atttypid, ',' order by attname)"
                    + " from pg_attribute where attrelid = o.oid and not attisdropped),"
                    + " (select pg_get_constraintdef(oid) from pg_constraint where conrelid = o.oid and contype = 'p'))) > 1)");

    /** Clients drop the quotes of a name, and restore them only for the keywords that they know. */
    private static final String EXPRESSION = "'^[0-9]|[^[:alnum:]_]|^(current_(catalog|date|path|role|schema|time|timestamp|user)"
            + "|localtime(stamp)?|utc_(date|time|timestamp)|(session|system)_user|rownum|sysdate|true|false|null)$'";

    /** A dropped column has no type. */
    private static final String POSTGRES_COLUMNS = " join pg_attribute on attrelid = c.oid and attnum > 0 join pg_type t on t.oid = atttypid";

    /** A view of MySQL's {@code information_schema}, and its columns that name a table. */
    private enum Source {
        TABLES("tables", "table_schema", "table_name"),
        COLUMNS("columns", "table_schema", "table_name"),
        REFERENCES("referential_constraints", "unique_constraint_schema", "referenced_table_name"),
        TRIGGERS("triggers", "event_object_schema", "event_object_table");

        private final String from;
        private final String table;

        Source(String view, String schema, String table) {
            from = " from information_schema." + view + " where " + schema + " = ?";
            this.table = table;
        }
    }

    private final String description;
    private final Source source;
    private final @Nullable String mysql;
    private final @Nullable String postgres;

    /**
     * The conditions apply to a row of the source, and of {@code pg_class c}, which for columns is joined with {@code pg_attribute} and
     * {@code pg_type}. Each is null if its database has no such defect.
     */
    TableDefect(String description, Source source, @Nullable String mysql, @Nullable String postgres) {
        this.description = description;
        this.source = source;
        this.mysql = mysql;
        this.postgres = postgres;
    }

    String description() {
        return description;
    }

    /** Returns the affected tables of the current database, possibly with repetitions. */
    List<String> findTables(Database database) throws SQLException {
        if (database.isPostgres()) {
            return find(database, "c.oid::regclass", "relkind in ('r', 'p', 'f') and relpersistence <> 't'"
                    + " and relnamespace not in ('pg_catalog'::regnamespace, 'information_schema'::regnamespace)");
        }
        String schema = database.currentSchema();
        List<String> tables = new ArrayList<>(find(database, source.table, "true", schema));
        tables.removeAll(
                database.column("select table_name" + Source.TABLES.from + " and table_type = 'VIEW'", schema));
        return tables;
    }

    /** Takes a result of {@link #findTables}. Returns nothing for a defect of the whole table. */
    List<String> findColumns(Database database, String table) throws SQLException {
        if (source != Source.COLUMNS) {
            return List.of();
        }
        return database.isPostgres()
                ? find(database, "attname", "c.oid = ?::regclass", table)
                : find(database, "column_name", "table_name = ?", database.currentSchema(), table);
    }

    private List<String> find(Database database, String result, String scope, String... parameters)
            throws SQLException {
        String condition = database.isPostgres() ? postgres : mysql;
        if (condition == null) {
            return List.of();
        }
        String from = database.isPostgres()
                ? " from pg_class c" + (source == Source.COLUMNS ? POSTGRES_COLUMNS : "") + " where "
                : source.from + " and ";
        return database.column("select " + result + from + scope + " and (" + condition + ")", parameters);
    }
}
