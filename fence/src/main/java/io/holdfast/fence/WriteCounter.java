package io.holdfast.fence;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.OptionalLong;

/** Tells whether code has written in a transaction, whichever library it has used: the database counts the rows of each session. */
final class WriteCounter {

    /** Objects below this id belong to the system. */
    private static final String POSTGRESQL = "select sum(pg_stat_get_xact_tuples_inserted(oid)"
            + " + pg_stat_get_xact_tuples_updated(oid) + pg_stat_get_xact_tuples_deleted(oid))"
            + " from pg_class where oid >= 16384 and relkind = 'r' having current_setting('track_counts') = 'on'";
    private static final String MARIADB = "show session status"
            + " where variable_name in ('Handler_write', 'Handler_update', 'Handler_delete')";
    /** H2 only lists the tables that a transaction has run a write statement on. */
    private static final String H2 = "select count(*) from information_schema.locks where session_id = session_id()";

    private WriteCounter() {
    }

    /** A number that grows when the transaction writes; empty if the database, or a proxy in front of it, does not provide one. */
    static OptionalLong read(Connection connection, Dialect dialect) {
        String sql = switch (dialect) {
            case POSTGRESQL -> POSTGRESQL;
            case MARIADB -> MARIADB;
            case H2 -> H2;
        };
        try (Statement statement = connection.createStatement(); ResultSet rows = statement.executeQuery(sql)) {
            OptionalLong sum = OptionalLong.empty();
            while (rows.next()) {
                sum = OptionalLong.of(sum.orElse(0) + rows.getLong(rows.getMetaData().getColumnCount()));
            }
            return sum;
        } catch (SQLException unsupported) {
            return OptionalLong.empty();
        }
    }
}
