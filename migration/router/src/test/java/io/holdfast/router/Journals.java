package io.holdfast.router;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.router.internal.journal.Database;
import io.holdfast.router.internal.journal.Statements;
import io.holdfast.testkit.component.MariaDbServer;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** A real database for journals, behind one driver. It starts with the first test that needs it, and ends with the JVM. */
enum Journals {
    POSTGRESQL, MARIADB, CONNECTOR_J;

    /** An empty journal in a pool of its own. */
    HikariDataSource fresh() throws SQLException {
        HikariDataSource pool = pool("TRANSACTION_READ_COMMITTED");
        for (String table : List.of("holdfast_rules", "holdfast_journal", "holdfast_sums", "holdfast_guard",
                "holdfast_flows")) {
            execute(pool, "drop table if exists " + table);
        }
        try (Database database = new Database(pool)) {
            for (String sql : database.createTableSql()) {
                execute(pool, sql);
            }
        }
        return pool;
    }

    HikariDataSource pool(String isolation) {
        if (this != POSTGRESQL) {
            MariaDbServer.require();
        }
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(switch (this) {
            case POSTGRESQL -> Postgres.URL;
            case MARIADB -> MariaDb.URL;
            case CONNECTOR_J -> MariaDb.URL.replace("jdbc:mariadb:", "jdbc:mysql:")
                    .replace("sslMode=disable", "sslMode=DISABLED") + "&disableMariaDbDriver=true";
        });
        config.setTransactionIsolation(isolation);
        config.setMaximumPoolSize(10);
        return new HikariDataSource(config);
    }

    /** The same pool, which does something before it gives a connection. */
    static DataSource before(DataSource pool, Runnable something) {
        return (DataSource) Proxy.newProxyInstance(Journals.class.getClassLoader(), new Class<?>[]{DataSource.class},
                (proxy, method, arguments) -> {
                    something.run();
                    return method.invoke(pool, arguments);
                });
    }

    static void execute(DataSource pool, String sql) throws SQLException {
        try (Connection connection = pool.getConnection(); Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** The first column of the first row. */
    static String value(DataSource pool, String sql) throws SQLException {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            return row.next() ? String.valueOf(row.getString(1)) : "no row";
        }
    }

    private static final class Postgres {
        static final String URL = start();

        private static String start() {
            try {
                return EmbeddedPostgres.start().getJdbcUrl("postgres", "postgres");
            } catch (java.io.IOException e) {
                throw new IllegalStateException("PostgreSQL does not start", e);
            }
        }
    }

    private static final class MariaDb {
        static final String URL = start();

        private static String start() {
            try {
                return MariaDbServer.start("--innodb-flush-log-at-trx-commit=0").url("journal");
            } catch (java.io.IOException | InterruptedException e) {
                throw new IllegalStateException("MariaDB does not start", e);
            }
        }
    }

    /** Enters a revision as release a7d6b17a does, without the typed columns. */
    static boolean enterUntyped(Database database, String service, long after, String document,
            @Nullable String settings, @Nullable String etcd, String by, String reason) {
        return new Statements(database).insertIfAbsent("insert into holdfast_rules (service, revision, document,"
                + " settings, etcd, changed_by, reason, changed_at_millis) values (?, ?, ?, ?, ?, ?, ?, "
                + database.now() + ")", service, after + 1, document, settings, etcd, by, reason);
    }
}
