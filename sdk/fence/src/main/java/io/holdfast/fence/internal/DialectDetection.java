package io.holdfast.fence.internal;

import io.holdfast.fence.Dialect;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;

/** Determines the dialect of a connection. */
public final class DialectDetection {

    private DialectDetection() {
    }

    /** The database has no dialect, or its driver cannot carry a fence. */
    public static final class UnsupportedException extends IllegalArgumentException {

        private static final long serialVersionUID = 1L;

        UnsupportedException(String message) {
            super(message);
        }
    }

    public static Dialect of(Connection connection) throws SQLException {
        if (WatchedConnection.of(connection) != null) {
            return Dialect.POSTGRESQL;
        }
        DatabaseMetaData database = connection.getMetaData();
        String product = database.getDatabaseProductName();
        return switch (product) {
            case "PostgreSQL" -> Dialect.POSTGRESQL;
            case "MariaDB", "MySQL" -> {
                requireNoReplay(DatabaseUrls.of(database));
                yield Dialect.MARIADB;
            }
            case "H2" -> Dialect.H2;
            default -> throw new UnsupportedException("the database " + product + " is not supported by the"
                    + " fence; allowed: PostgreSQL, MariaDB, MySQL, and H2 for tests");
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
