package io.holdfast.cli.seata;

import io.holdfast.cli.jdbc.DatabaseUrl;
import io.holdfast.cli.seata.Finding.Status;
import io.holdfast.fence.internal.dialect.SqlDialect;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** A connection to a primary database, on which a query either sees every row or fails. */
record Database(DatabaseUrl url, Connection connection) {

    private static final Pattern TABLE = Pattern.compile("[A-Za-z_]\\w*");
    private static final String NO_SUCH_TABLE = "42S02";
    private static final int QUERY_TIMEOUT_SECONDS = 60;

    interface Inspection {
        List<Finding> of(Database database) throws SQLException;
    }

    /** Reports a failure as an error finding. */
    static List<Finding> inspect(DatabaseUrl url, Inspection inspection) {
        try (Connection connection = url.connect()) {
            if (SqlDialect.isReadOnly(connection)) {
                throw new SQLException("the database is read-only and may lag behind; connect to the primary");
            }
            return inspection.of(new Database(url, connection));
        } catch (SQLException | RuntimeException e) {
            // Drivers throw unchecked exceptions for some malformed URLs.
            return List.of(new Finding(Status.ERROR, url.describe(e)));
        }
    }

    static String requireTableName(String option, String name) {
        if (!TABLE.matcher(name).matches()) {
            throw new IllegalArgumentException(option + " is invalid; allowed: a table name without a schema");
        }
        return name;
    }

    boolean isPostgres() {
        return url.isPostgres();
    }

    /** On MariaDB and MySQL, a schema is a database. */
    String currentSchema() throws SQLException {
        return column(isPostgres() ? "select current_schema()" : "select database()").getFirst();
    }

    String quote(String name) {
        String mark = isPostgres() ? "\"" : "`";
        return mark + name.replace(mark, mark + mark) + mark;
    }

    /** One finding per table of this name. On PostgreSQL, each schema can have its own. */
    List<Finding> findXids(String name, String condition, String what) throws SQLException {
        return findXids(name, "xid", condition, what);
    }

    /** Another application can use the default table beside a renamed one. */
    List<Finding> findXidsWithDefault(String name, String defaultName, String condition, String what)
            throws SQLException {
        List<Finding> findings = new ArrayList<>(findXids(name, condition, what));
        if (!name.equals(defaultName) && hasTable(defaultName)) {
            findings.addAll(findXids(defaultName, condition, what));
        }
        return findings;
    }

    List<Finding> findXids(String name, String xidColumn, String condition, String what) throws SQLException {
        List<Finding> findings = new ArrayList<>();
        for (String table : url.isPostgres() ? inEverySchema(name) : List.of("`" + name + "`")) {
            if (url.isPostgres() && !column("select 1 where row_security_active(?::text)", table).isEmpty()) {
                throw new SQLException("row security may hide rows of " + table + "; use a user that bypasses it");
            }
            findings.add(Finding.ofXids(url + " " + table.replace("`", ""), what,
                    column("select distinct " + xidColumn + " from "
                            + table + " where " + condition + " order by 1 limit " + (Finding.MAX_EXAMPLES + 1))));
        }
        return findings;
    }

    /** @throws SQLException if the user cannot tell, because MariaDB and MySQL hide the tables on which it has no privilege */
    boolean hasTable(String name) throws SQLException {
        if (url.isPostgres()) {
            return !column("select 1 from pg_class where relname = lower(?)", name).isEmpty();
        }
        try {
            column("select 1 from `" + name + "` limit 0");
            return true;
        } catch (SQLException e) {
            if (NO_SUCH_TABLE.equals(e.getSQLState())) {
                return false;
            }
            throw e;
        }
    }

    void requireTable(String name) throws SQLException {
        if (!hasTable(name)) {
            throw new SQLException("the table " + name + " doesn't exist");
        }
    }

    List<String> inEverySchema(String name) throws SQLException {
        List<String> tables = column("select format('%I.%I', nspname, relname) from pg_class c"
                + " join pg_namespace n on n.oid = relnamespace where relkind in ('r', 'p', 'v', 'f')"
                + " and relpersistence <> 't' and relname = lower(?) order by 1", name);
        if (tables.isEmpty()) {
            throw new SQLException("the table " + name + " doesn't exist in any schema");
        }
        return tables;
    }

    List<String> column(String query, String... parameters) throws SQLException {
        List<String> values = new ArrayList<>();
        try (PreparedStatement select = connection.prepareStatement(query)) {
            select.setQueryTimeout(QUERY_TIMEOUT_SECONDS);
            for (int i = 0; i < parameters.length; i++) {
                select.setString(i + 1, parameters[i]);
            }
            try (ResultSet rows = select.executeQuery()) {
                while (rows.next()) {
                    values.add(String.valueOf(rows.getString(1)));
                }
            }
        }
        return values;
    }
}
