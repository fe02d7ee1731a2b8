package io.holdfast.cli.jdbc;

import io.holdfast.fence.internal.dialect.SqlDialect;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** A connection to the primary of a database, with the catalog queries that differ between PostgreSQL and MariaDB or MySQL. */
public record Database(DatabaseUrl url, Connection connection) {

    public static final int QUERY_TIMEOUT_SECONDS = 60;

    private static final String NO_SUCH_TABLE = "42S02";

    /** @throws SQLException if the connection leads to a replica */
    public static Database primary(DatabaseUrl url, Connection connection) throws SQLException {
        connection.setAutoCommit(true);
        if (SqlDialect.isReadOnly(connection)) {
            throw new SQLException("the database is read-only and may lag behind; connect to the primary");
        }
        return new Database(url, connection);
    }

    public boolean isPostgres() {
        return url.isPostgres();
    }

    /** On MariaDB and MySQL, a schema is a database. */
    public String currentSchema() throws SQLException {
        return column(isPostgres() ? "select current_schema()" : "select database()").getFirst();
    }

    public String quote(String name) {
        String mark = isPostgres() ? "\"" : "`";
        return mark + name.replace(mark, mark + mark) + mark;
    }

    /** @throws SQLException if the user cannot tell, because MariaDB and MySQL hide the tables on which it has no privilege */
    public boolean hasTable(String name) throws SQLException {
        if (isPostgres()) {
            return !inEverySchema(name).isEmpty();
        }
        try {
            column("select 1 from " + quote(name) + " limit 0");
            return true;
        } catch (SQLException e) {
            if (NO_SUCH_TABLE.equals(e.getSQLState())) {
                return false;
            }
            throw e;
        }
    }

    public void requireTable(String name) throws SQLException {
        if (!hasTable(name)) {
            throw new SQLException("the table " + name + " doesn't exist" + (isPostgres() ? " in any schema" : ""));
        }
    }

    /** The qualified names of the tables of this name on PostgreSQL, including those that the user may not read. */
    public List<String> inEverySchema(String name) throws SQLException {
        return column("select format('%I.%I', nspname, relname) from pg_class c"
                + " join pg_namespace n on n.oid = relnamespace where relkind in ('r', 'p', 'v', 'f')"
                + " and relpersistence <> 't' and relname = lower(?) order by 1", name);
    }

    public boolean hidesRowsOf(String table) throws SQLException {
        return isPostgres() && !column("select 1 where row_security_active(?::text)", table).isEmpty();
    }

    /** The first column of every row. */
    public List<String> column(String query, String... parameters) throws SQLException {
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
