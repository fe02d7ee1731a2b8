package io.holdfast.fence;

import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;

/** The SQL dialects of the fence. */
public enum Dialect {
    /** PostgreSQL; tested with 18. */
    POSTGRESQL,
    /** MariaDB and MySQL with InnoDB; tested with MariaDB 10.11 and MySQL 9.6. */
    MARIADB,
    /** H2 in memory, for tests. */
    H2;

    /**
     * The dialect of a database.
     *
     * @throws IllegalArgumentException if it is none of these
     * @throws SQLException             if it cannot be reached
     */
    public static Dialect of(DataSource db) throws SQLException {
        try (Connection connection = db.getConnection()) {
            return of(connection);
        }
    }

    /** The database has no dialect. */
    static final class UnsupportedException extends IllegalArgumentException {

        private static final long serialVersionUID = 1L;

        UnsupportedException(String message) {
            super(message);
        }
    }

    static Dialect of(Connection connection) throws SQLException {
        String product = connection.getMetaData().getDatabaseProductName();
        return switch (product) {
            case "PostgreSQL" -> POSTGRESQL;
            case "MariaDB", "MySQL" -> MARIADB;
            case "H2" -> H2;
            default -> throw new UnsupportedException("the database " + product
                    + " has no fence; allowed: PostgreSQL, MariaDB, MySQL, and H2 for tests");
        };
    }
}
