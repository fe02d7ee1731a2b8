package io.holdfast.fence;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.testkit.component.MariaDbServer;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;

/**
 * A real database at one isolation level, behind one driver. PostgreSQL and MariaDB start with the first test that needs them and end
 * with the JVM; MySQL is that of the option {@code holdfast.mysqlUrl}.
 */
enum Variant {
    POSTGRESQL_READ_COMMITTED(Server.POSTGRESQL, Connection.TRANSACTION_READ_COMMITTED),
    POSTGRESQL_REPEATABLE_READ(Server.POSTGRESQL, Connection.TRANSACTION_REPEATABLE_READ),
    POSTGRESQL_SERIALIZABLE(Server.POSTGRESQL, Connection.TRANSACTION_SERIALIZABLE),
    MARIADB_READ_COMMITTED(Server.MARIADB, Connection.TRANSACTION_READ_COMMITTED),
    MARIADB_REPEATABLE_READ(Server.MARIADB, Connection.TRANSACTION_REPEATABLE_READ),
    /** REPEATABLE READ as MariaDB has it by default from 11.6 on: a write over something newer than the snapshot fails. */
    MARIADB_SNAPSHOT_ISOLATION(Server.MARIADB, Connection.TRANSACTION_REPEATABLE_READ),
    MARIADB_SERIALIZABLE(Server.MARIADB, Connection.TRANSACTION_SERIALIZABLE),
    /** MySQL's driver as it comes. */
    CONNECTOR_J(Server.MARIADB_BY_CONNECTOR_J, Connection.TRANSACTION_REPEATABLE_READ),
    /** MySQL's driver with the options that change what it counts and what it sends. */
    CONNECTOR_J_THAT_COUNTS_OTHERWISE(Server.MARIADB_BY_CONNECTOR_J, Connection.TRANSACTION_READ_COMMITTED),
    MYSQL_READ_COMMITTED(Server.MYSQL, Connection.TRANSACTION_READ_COMMITTED),
    MYSQL_REPEATABLE_READ(Server.MYSQL, Connection.TRANSACTION_REPEATABLE_READ),
    MYSQL_SERIALIZABLE(Server.MYSQL, Connection.TRANSACTION_SERIALIZABLE);

    private static final String MYSQL_URL = "holdfast.mysqlUrl";

    private enum Server {
        POSTGRESQL, MARIADB, MARIADB_BY_CONNECTOR_J, MYSQL
    }

    private final Server server;
    private final int isolation;

    Variant(Server server, int isolation) {
        this.server = server;
        this.isolation = isolation;
    }

    Dialect dialect() {
        return server == Server.POSTGRESQL ? Dialect.POSTGRESQL : Dialect.MARIADB;
    }

    /** Whether it is MariaDB itself, whose tables can keep their history. */
    boolean isMariaDb() {
        return server == Server.MARIADB || server == Server.MARIADB_BY_CONNECTOR_J;
    }

    /** Whether a call that met another one may be told to run its transaction again. */
    boolean mayAskToRetry() {
        return switch (this) {
            case POSTGRESQL_REPEATABLE_READ, POSTGRESQL_SERIALIZABLE, MARIADB_SNAPSHOT_ISOLATION -> true;
            default -> false;
        };
    }

    /** A connection outside any transaction, in auto-commit mode, as a pool hands it out. */
    Connection open() throws SQLException {
        Connection connection = DriverManager.getConnection(url());
        connection.setTransactionIsolation(isolation);
        if (isMariaDb()) {
            execute(connection, "set session innodb_snapshot_isolation = "
                    + (this == MARIADB_SNAPSHOT_ISOLATION ? "on" : "off"));
        }
        return connection;
    }

    /** As {@link #open}; its statements wait for a lock no longer than a second. */
    Connection openImpatient() throws SQLException {
        Connection connection = open();
        execute(connection, switch (dialect()) {
            case POSTGRESQL -> "set lock_timeout = '1s'";
            case MARIADB -> "set session innodb_lock_wait_timeout = 1, lock_wait_timeout = 1";
            case H2 -> throw new IllegalStateException("FencesOnH2Test has H2");
        });
        return connection;
    }

    static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** How many transactions wait for a lock now. */
    int waitingTransactions() throws SQLException {
        String sql = switch (dialect()) {
            case POSTGRESQL -> "select count(*) from pg_stat_activity where wait_event_type = 'Lock'";
            case MARIADB -> "select count(*) from information_schema.innodb_trx where trx_state = 'LOCK WAIT'";
            case H2 -> throw new IllegalStateException("FencesOnH2Test has H2");
        };
        try (Connection connection = open();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            row.next();
            return row.getInt(1);
        }
    }

    /** Skips the test where the database is not on this machine, or fails it where all must be. */
    void require() {
        if (isMariaDb()) {
            MariaDbServer.require();
        }
        if (server == Server.MYSQL) {
            assumeTrue(System.getProperty(MYSQL_URL) != null,
                    "no MySQL: scripts/fence-databases.sh starts one, or name yours with -D" + MYSQL_URL);
        }
    }

    int isolation() {
        return isolation;
    }

    /** The address of the database, with its user. */
    String url() {
        return switch (server) {
            case POSTGRESQL -> Postgres.URL;
            case MARIADB -> MariaDb.URL;
            case MARIADB_BY_CONNECTOR_J -> MariaDb.URL.replace("jdbc:mariadb:", "jdbc:mysql:")
                    .replace("sslMode=disable", "sslMode=DISABLED")
                    + "&disableMariaDbDriver=true" + (this == CONNECTOR_J_THAT_COUNTS_OTHERWISE
                            ? "&compensateOnDuplicateKeyUpdateCounts=true&useAffectedRows=true"
                                    + "&rewriteBatchedStatements=true&useServerPrepStmts=true"
                                    + "&useLocalSessionState=true&useLocalTransactionState=true"
                            : "");
            case MYSQL -> Objects.requireNonNull(System.getProperty(MYSQL_URL));
        };
    }

    private static final class Postgres {
        static final String URL = start();

        private static String start() {
            try {
                // Statistics would change the query plans, and so the predicate locks, at a random point of the run.
                EmbeddedPostgres server = EmbeddedPostgres.builder().setServerConfig("autovacuum", "off")
                        .setServerConfig("max_prepared_transactions", "100").start();
                return server.getJdbcUrl("postgres", "postgres");
            } catch (IOException e) {
                throw new IllegalStateException("PostgreSQL does not start", e);
            }
        }
    }

    private static final class MariaDb {
        static final String URL = start();

        private static String start() {
            try {
                return MariaDbServer.start("--innodb-flush-log-at-trx-commit=0", "--innodb-lock-wait-timeout=10")
                        .url("fence");
            } catch (IOException | InterruptedException e) {
                throw new IllegalStateException("MariaDB does not start", e);
            }
        }
    }
}
