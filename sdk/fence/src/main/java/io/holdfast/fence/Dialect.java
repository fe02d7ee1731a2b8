package io.holdfast.fence;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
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

    /** The database has no dialect, or its driver cannot carry a fence. */
    static final class UnsupportedException extends IllegalArgumentException {

        private static final long serialVersionUID = 1L;

        UnsupportedException(String message) {
            super(message);
        }
    }

    static Dialect of(Connection connection) throws SQLException {
        DatabaseMetaData database = connection.getMetaData();
        String product = database.getDatabaseProductName();
        return switch (product) {
            case "PostgreSQL" -> POSTGRESQL;
            case "MariaDB", "MySQL" -> {
                requireNoReplay(String.valueOf(database.getURL()));
                yield MARIADB;
            }
            case "H2" -> H2;
            default -> throw new UnsupportedException("the database " + product
                    + " has no fence; allowed: PostgreSQL, MariaDB, MySQL, and H2 for tests");
        };
    }

    /** The driver of MariaDB lists all its options in this URL, and replays only in a failover mode. */
    private static void requireNoReplay(String url) {
        if (url.contains("transactionReplay=true") && !url.startsWith("jdbc:mariadb://")) {
            throw new UnsupportedException("the driver has transactionReplay=true: after a failover it repeats the"
                    + " statements of a branch without the decision of its fence, so the branch could take effect twice."
                    + " Remove that option; the coordinator retries the branch");
        }
    }
}
