package io.holdfast.cli.reconcile;

import io.holdfast.cli.jdbc.Database;
import io.holdfast.cli.jdbc.DatabaseUrl;
import io.holdfast.fence.internal.dialect.SqlDialect;
import io.holdfast.fence.internal.jdbc.SqlErrors;
import io.holdfast.fence.internal.table.FenceIds;
import io.holdfast.fence.internal.table.FenceTable;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A connection to the primary of a participant's database.
 *
 * @param fenceId null if the fence table does not exist, is denied or has no id
 */
record ParticipantDatabase(Database sql, SqlDialect dialect, FenceTable fence, @Nullable String fenceId) {

    private static final Pattern PLAIN = Pattern.compile("[\\w.:@/~-]+");
    private static final String PREPARED_MILLIS = "floor(extract(epoch from now() - prepared) * 1000)::bigint";

    static ParticipantDatabase on(Connection connection, DatabaseUrl url, String table) throws SQLException {
        Database sql = Database.primary(url, connection);
        SqlDialect dialect = SqlDialect.of(connection);
        FenceTable fence = FenceTable.of(dialect, table);
        try {
            return new ParticipantDatabase(sql, dialect, fence, FenceIds.find(fence, connection));
        } catch (SQLException e) {
            if (!isInvisible(e)) {
                throw e;
            }
            return new ParticipantDatabase(sql, dialect, fence, null);
        }
    }

    DatabaseUrl url() {
        return sql.url();
    }

    Connection connection() {
        return sql.connection();
    }

    /** MariaDB denies access to a table whether it exists or not. */
    private static boolean isInvisible(SQLException e) {
        return SqlErrors.isMissingTable(e) || "42000".equals(e.getSQLState()) || "42501".equals(e.getSQLState());
    }

    /** The qualified names that a table may have in this database, including those that the user may not read. */
    List<String> inEverySchema(String table) throws SQLException {
        String name = table.substring(table.indexOf('.') + 1);
        return sql.isPostgres() ? sql.inEverySchema(name) : List.of(sql.quote(sql.currentSchema()) + "." + name);
    }

    /** Empty on MariaDB and MySQL, which do not record it, and if the branch has ended. */
    Optional<Duration> preparedAge(String name) throws SQLException {
        if (dialect != SqlDialect.POSTGRESQL) {
            return Optional.empty();
        }
        return sql.column("select " + PREPARED_MILLIS + " from pg_prepared_xacts where gid = ?", name).stream()
                .map(millis -> Duration.ofMillis(Long.parseLong(millis))).findAny();
    }

    /** The other databases of the server with branches of at least this age, which this connection does not list. */
    List<String> othersWithPreparedBranches(Duration age) throws SQLException {
        return dialect == SqlDialect.POSTGRESQL
                ? sql.column(
                        "select distinct database from pg_prepared_xacts where database <> current_database() and abs("
                                + PREPARED_MILLIS + ") >= " + age.toMillis())
                : List.of();
    }

    /** A literal that means the same in every SQL mode, and is safe to print. */
    String literal(String text) {
        if (PLAIN.matcher(text).matches()) {
            return "'" + text + "'";
        }
        String hex = HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8));
        return dialect == SqlDialect.POSTGRESQL
                ? "convert_from(decode('" + hex + "', 'hex'), 'UTF8')"
                : "_utf8mb4 x'" + hex + "'";
    }

    String nowMillisSql() {
        return dialect == SqlDialect.POSTGRESQL ? "floor(extract(epoch from now())) * 1000" : "unix_timestamp() * 1000";
    }
}
