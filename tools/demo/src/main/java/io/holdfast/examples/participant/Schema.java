package io.holdfast.examples.participant;

import io.holdfast.components.Sql;
import io.holdfast.fence.Dialect;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * The tables of a service in the dialects of both databases.
 *
 * @param postgres statements for PostgreSQL, each but the last ended by a semicolon
 * @param mariaDb  the same for MariaDB
 */
public record Schema(String postgres, String mariaDb) {
    /** Creates the tables in an empty database. */
    public void create(Connection connection, Dialect dialect) throws SQLException {
        String statements = switch (dialect) {
            case POSTGRESQL -> postgres;
            case MARIADB -> mariaDb;
            case H2 -> throw new IllegalArgumentException("no tables for H2; allowed: PostgreSQL and MariaDB");
        };
        for (String sql : statements.split(";", -1)) {
            Sql.update(connection, sql);
        }
    }
}
