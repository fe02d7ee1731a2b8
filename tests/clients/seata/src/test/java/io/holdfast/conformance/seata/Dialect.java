package io.holdfast.conformance.seata;

import io.holdfast.components.PostgresServer;
import io.holdfast.testkit.component.Components;
import io.holdfast.testkit.component.MariaDbServer;
import io.holdfast.testkit.component.OwnSite;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** A database server, started on first use and shared by all tests. It has the databases {@code orders} and {@code billing}. */
enum Dialect {

    MARIADB("longblob", "datetime(6)", "xa recover"),
    /** With the newest Connector/J. It runs only if it is selected, within {@code scripts/with-mysql.sh}. */
    MYSQL("longblob", "datetime(6)", "xa recover"),
    POSTGRESQL("bytea", "timestamp(6)", "select gid from pg_prepared_xacts");

    static final String SELECTED = "io.holdfast.conformance.seata.Dialect#selected";

    private static final Map<Dialect, String> URLS = new EnumMap<>(Dialect.class);
    private static final String PLACEHOLDER = "DATABASE";

    private final String bytesType;
    private final String momentType;
    private final String preparedQuery;

    Dialect(String bytesType, String momentType, String preparedQuery) {
        this.bytesType = bytesType;
        this.momentType = momentType;
        this.preparedQuery = preparedQuery;
    }

    static Stream<Dialect> selected() {
        return Stream.of(System.getProperty("holdfast.databases", "MARIADB,POSTGRESQL").split(",", -1))
                .map(Dialect::valueOf);
    }

    boolean hasInnoDb() {
        return this != POSTGRESQL;
    }

    /** The libraries that replace those of the client's class path. */
    Stream<Path> driverLibraries() {
        return this == MYSQL ? Stream.of(Libraries.jarOf(com.mysql.cj.jdbc.Driver.class)) : Stream.empty();
    }

    Database database(String name) throws Exception {
        return new Database(name, url().replace(PLACEHOLDER, name));
    }

    /** The URL for the driver, with a placeholder for the database. */
    String driverUrl() throws Exception {
        return url().replace("jdbc:mariadb:", "jdbc:mysql:").replace("sslMode=disable", "sslMode=DISABLED");
    }

    List<String> preparedTransactions() throws Exception {
        return database("orders").column(preparedQuery);
    }

    private String url() throws Exception {
        synchronized (URLS) {
            String url = URLS.get(this);
            if (url == null) {
                url = start();
                createTables(url);
                URLS.put(this, url);
            }
            return url;
        }
    }

    private String start() throws Exception {
        if (this == MARIADB) {
            MariaDbServer.require();
            return MariaDbServer.start("--max-connections=300").url(PLACEHOLDER);
        }
        if (this == MYSQL) {
            String url = "jdbc:mariadb://127.0.0.1:"
                    + Objects.requireNonNull(System.getenv("MYSQL_PORT"), "run this test within scripts/with-mysql.sh")
                    + "/" + PLACEHOLDER
                    + "?user=root&createDatabaseIfNotExist=true&sslMode=disable&allowPublicKeyRetrieval=true";
            new Database("mysql", url.replace(PLACEHOLDER, "mysql")).execute("drop database if exists orders",
                    "drop database if exists billing",
                    // Some tests need writing functions and zero dates, which MariaDB allows by default.
                    "set global log_bin_trust_function_creators = 1",
                    "set global sql_mode = sys.list_drop(sys.list_drop(@@sql_mode, 'NO_ZERO_DATE'), 'NO_ZERO_IN_DATE')");
            return url;
        }
        Components.require(PostgresServer.programs());
        PostgresServer server = PostgresServer.startAttached(OwnSite.create("postgres"), "--max_connections=300",
                "--max_prepared_transactions=20");
        new Database("postgres", server.url("postgres")).execute("create database orders", "create database billing");
        return server.url(PLACEHOLDER);
    }

    private void createTables(String url) throws IOException, SQLException {
        try (InputStream schema = Objects.requireNonNull(Dialect.class.getResourceAsStream("/schema.sql"))) {
            String[] statements = new String(schema.readAllBytes(), StandardCharsets.UTF_8).replace("BYTES", bytesType)
                    .replace("MOMENT", momentType).strip().split(";");
            for (String name : List.of("orders", "billing")) {
                Database database = new Database(name, url.replace(PLACEHOLDER, name));
                database.execute(statements);
                if (this == MARIADB) {
                    // Clients sort states by their start time, which MySQL's driver truncates to seconds on MariaDB.
                    database.execute("create trigger precise_start before insert on seata_state_inst"
                            + " for each row set new.gmt_started = now(6)");
                }
            }
        }
    }
}
