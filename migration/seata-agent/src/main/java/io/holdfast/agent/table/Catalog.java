package io.holdfast.agent.table;

import io.holdfast.agent.sql.Queries;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads the system tables of PostgreSQL, MariaDB or MySQL. Confined to the thread of its connection. */
public final class Catalog {

    /** Runs a query and returns its first column. */
    @FunctionalInterface
    public interface Reader {
        List<String> column(String query, String... parameters) throws SQLException;
    }

    private static final Pattern TRIGGER_GRANT = Pattern.compile(
            "^GRANT [A-Z_, ]*\\b(?:ALL PRIVILEGES|TRIGGER)\\b[A-Z_, ]* ON (?:\\*|[`\"](?<databases>[^`\"]+)[`\"])\\.\\* TO ");
    /** With {@code partial_revokes}, MySQL can exempt a database from a global grant. */
    private static final Pattern TRIGGER_REVOCATION = Pattern.compile(
            "^REVOKE [A-Z_, ]*\\b(?:ALL PRIVILEGES|TRIGGER)\\b[A-Z_, ]* ON [`\"](?<database>[^`\"]+)[`\"]\\.\\* FROM ");
    private static final Pattern GLOBAL_REFERENCES_GRANT = Pattern
            .compile("^GRANT [A-Z_, ]*\\b(?:ALL PRIVILEGES|REFERENCES)\\b[A-Z_, ]* ON \\*\\.\\* TO ");
    private static final Pattern REFERENCES_REVOCATION = Pattern
            .compile("^REVOKE [A-Z_, ]*\\b(?:ALL PRIVILEGES|REFERENCES)\\b");
    private static final String MYSQL_KEYS = "select group_concat(lower(column_name) order by column_name)"
            + " from information_schema.statistics where table_schema = ? and table_name = ? and non_unique = 0"
            + " group by index_name";
    private static final String POSTGRES_KEYS = "select string_agg(attname, ',' order by attname) from pg_index"
            + " join pg_attribute on attrelid = indrelid and attnum = any((indkey::int2[])[0:indnkeyatts - 1]) where indrelid = ?::regclass"
            + " and indisunique and indisvalid and indpred is null and indexprs is null group by indexrelid";

    private final boolean isPostgres;
    private final Reader reader;

    public Catalog(boolean isPostgres, Reader reader) {
        this.isPostgres = isPostgres;
        this.reader = reader;
    }

    public static Catalog of(Connection connection, boolean isPostgres) {
        return new Catalog(isPostgres, (query, parameters) -> Queries.column(connection, query, parameters));
    }

    boolean isPostgres() {
        return isPostgres;
    }

    List<String> column(String query, String... parameters) throws SQLException {
        return reader.column(query, parameters);
    }

    public String quote(String name) {
        String mark = isPostgres ? "\"" : "`";
        return mark + name.replace(mark, mark + mark) + mark;
    }

    /** On MariaDB and MySQL, a schema is a database. */
    public String currentSchema() throws SQLException {
        return column(isPostgres ? "select current_schema()" : "select database()").get(0);
    }

    /** Whether the user is certain to see the triggers and foreign keys of a schema. */
    public boolean showsTriggers(String schema) throws SQLException {
        if (isPostgres) {
            return true;
        }
        List<String> grants = column("show grants");
        if (grants.stream().map(TRIGGER_REVOCATION::matcher)
                .anyMatch(revocation -> revocation.find() && revocation.group("database").equalsIgnoreCase(schema))) {
            return false;
        }
        for (String grant : grants) {
            Matcher matcher = TRIGGER_GRANT.matcher(grant);
            if (matcher.find() && (matcher.group("databases") == null
                    || !column("select 1 from dual where ? like ?", schema, matcher.group("databases")).isEmpty())) {
                return true;
            }
        }
        return false;
    }

    /** Whether the user is certain to see the foreign keys by which other databases refer to a table. */
    public boolean showsAllForeignKeys() throws SQLException {
        if (isPostgres) {
            return true;
        }
        List<String> grants = column("show grants");
        return grants.stream().anyMatch(grant -> GLOBAL_REFERENCES_GRANT.matcher(grant).find())
                && grants.stream().noneMatch(grant -> REFERENCES_REVOCATION.matcher(grant).find());
    }

    /** Whether an undo log or fence has the unique key that stops a branch which its rollback has overtaken. */
    public boolean hasBranchKey(String tableInSql) throws SQLException {
        List<List<String>> keys = uniqueKeys(tableInSql);
        return keys.contains(Arrays.asList("branch_id", "xid"))
                || keys.contains(Collections.singletonList("branch_id"));
    }

    /** Includes the partitions of the table. */
    public boolean hasDurableTransactions(String tableInSql) throws SQLException {
        return !TableDefect.STORAGE.affects(this, Table.resolve(this, tableInSql));
    }

    /** The sorted columns of each primary or unique key, in lower case. */
    public List<List<String>> uniqueKeys(String tableInSql) throws SQLException {
        Table table = Table.resolve(this, tableInSql);
        return (isPostgres ? column(POSTGRES_KEYS, table.sql) : column(MYSQL_KEYS, table.schema, table.name)).stream()
                .map(key -> Arrays.asList(key.toLowerCase(Locale.ROOT).split(",", -1))).collect(Collectors.toList());
    }
}
