package io.holdfast.cli.reconcile;

import io.holdfast.fence.Dialect;
import io.holdfast.fence.internal.DialectDetection;
import io.holdfast.fence.internal.FenceIds;
import io.holdfast.fence.internal.FenceTable;
import io.holdfast.fence.internal.SqlErrors;
import io.holdfast.fence.internal.routing.RoutingTargets;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A connection to the primary of a participant's database.
 *
 * @param fenceId null if the fence table does not exist or has no id
 */
record ParticipantDatabase(DatabaseUrl url, Connection connection, Dialect dialect, FenceTable fence,
        @Nullable String fenceId) {

    private static final Pattern PLAIN = Pattern.compile("[\\w.:@/~-]+");

    static ParticipantDatabase on(Connection connection, DatabaseUrl url, String table) throws SQLException {
        connection.setAutoCommit(true);
        if (RoutingTargets.isReadOnly(connection)) {
            throw new SQLException("the database is read-only and may lag behind; connect to the primary");
        }
        Dialect dialect = DialectDetection.of(connection);
        FenceTable fence = FenceTable.of(dialect, table);
        try {
            return new ParticipantDatabase(url, connection, dialect, fence, FenceIds.find(fence, connection));
        } catch (SQLException e) {
            if (!isInvisible(e)) {
                throw e;
            }
            return new ParticipantDatabase(url, connection, dialect, fence, null);
        }
    }

    /** MariaDB denies access to a table whether it exists or not. */
    private static boolean isInvisible(SQLException e) {
        return SqlErrors.isMissingTable(e) || "42000".equals(e.getSQLState());
    }

    boolean hasInAnySchema(String table) throws SQLException {
        try (ResultSet tables = connection.getMetaData().getTables(connection.getCatalog(), null,
                table.substring(table.indexOf('.') + 1), null)) {
            return tables.next();
        }
    }

    boolean hidesRowsOf(String table) throws SQLException {
        if (dialect != Dialect.POSTGRESQL) {
            return false;
        }
        try (Statement select = connection.createStatement();
                ResultSet row = select.executeQuery("select 1 where row_security_active(" + literal(table) + ")")) {
            return row.next();
        }
    }

    /** A literal that means the same in every SQL mode, and is safe to print. */
    String literal(String text) {
        if (PLAIN.matcher(text).matches()) {
            return "'" + text + "'";
        }
        String hex = HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8));
        return dialect == Dialect.POSTGRESQL
                ? "convert_from(decode('" + hex + "', 'hex'), 'UTF8')"
                : "_utf8mb4 x'" + hex + "'";
    }

    String nowMillisSql() {
        return dialect == Dialect.POSTGRESQL ? "floor(extract(epoch from now())) * 1000" : "unix_timestamp() * 1000";
    }
}
