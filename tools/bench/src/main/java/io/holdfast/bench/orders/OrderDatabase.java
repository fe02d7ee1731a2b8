package io.holdfast.bench.orders;

import io.holdfast.bench.process.DatabaseSite;
import io.holdfast.bench.process.Workplace;
import io.holdfast.components.MariaDbServer;
import io.holdfast.components.MissingProgramException;
import io.holdfast.components.PostgresServer;
import io.holdfast.fence.Dialect;
import io.holdfast.fence.JdbcFence;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A database server with the order tables and synced commits. Used by one thread. */
public final class OrderDatabase implements AutoCloseable {
    private static final long POLL_MILLIS = 50;

    private final DatabaseSite site;
    private final String url;
    private final Connection connection;
    private long placed;

    private OrderDatabase(DatabaseSite site, String url) throws SQLException {
        this.site = site;
        this.url = url;
        this.connection = DriverManager.getConnection(url);
    }

    /** If the start fails, the workplace ends the server. */
    public static OrderDatabase postgres(Workplace workplace)
            throws MissingProgramException, IOException, InterruptedException, SQLException {
        DatabaseSite site = new DatabaseSite(workplace);
        // With mmap, a killed server leaves no files outside its directory.
        OrderDatabase database = new OrderDatabase(site, PostgresServer
                .startAttached(site, "--shared_buffers=512MB", "--dynamic_shared_memory_type=mmap").url("postgres"));
        database.require("show fsync", "on");
        database.require("show synchronous_commit", "on");
        database.requireOnMeasuredDisk("show data_directory");
        database.createTables(Dialect.POSTGRESQL);
        return database;
    }

    /** If the start fails, the workplace ends the server. */
    public static OrderDatabase mariaDb(Workplace workplace)
            throws MissingProgramException, IOException, InterruptedException, SQLException {
        DatabaseSite site = new DatabaseSite(workplace);
        // The socket is relative to the data directory, because its path is limited to 107 bytes.
        OrderDatabase database = new OrderDatabase(site, MariaDbServer.start(site, "--innodb-buffer-pool-size=512M",
                "--innodb-log-file-size=96M", "--socket=mariadb.socket").url("orders"));
        database.require("select @@innodb_flush_log_at_trx_commit", "1");
        database.requireOnMeasuredDisk("select @@datadir");
        database.createTables(Dialect.MARIADB);
        return database;
    }

    private void require(String sql, String expected) throws SQLException {
        String actual = query(sql);
        if (!actual.equals(expected)) {
            throw new IllegalStateException(
                    "commits are not durable: '" + sql + "' returned " + actual + ", required: " + expected);
        }
    }

    private void requireOnMeasuredDisk(String sql) throws SQLException, IOException {
        Path data = Path.of(query(sql)).toRealPath();
        if (!data.startsWith(site.directory())) {
            throw new IllegalStateException(
                    "the database stores its data in " + data + ", required: " + site.directory());
        }
    }

    private void createTables(Dialect dialect) throws SQLException {
        List<String> all = new ArrayList<>(JdbcFence.on(dialect).createTableSql());
        for (Table table : Table.values()) {
            all.addAll(table.createSql(dialect));
        }
        try (Statement statement = connection.createStatement()) {
            for (String sql : all) {
                statement.execute(sql);
            }
        }
    }

    String url() {
        return url;
    }

    String product() throws SQLException {
        return connection.getMetaData().getDatabaseProductName() + " "
                + connection.getMetaData().getDatabaseMajorVersion();
    }

    long cpuNanos() {
        return site.cpuNanos();
    }

    /** The number of committed Confirms in the table that has fewer. */
    long confirmed() throws SQLException {
        return Long.parseLong(query("select least((select sum(used) from stock), (select sum(used) from money))"));
    }

    /**
     * Waits until each table shows exactly the orders that callers have placed so far, and no reservation.
     *
     * @param newOrders successful orders since the previous call
     * @throws IllegalStateException if a table does not balance in time
     */
    void requireBalance(long newOrders, Duration limit) throws SQLException, InterruptedException {
        placed += newOrders;
        long deadline = System.nanoTime() + limit.toNanos();
        Totals expected = new Totals(placed, 0);
        for (Table table : Table.values()) {
            for (Totals actual = totals(table); !actual.equals(expected); actual = totals(table)) {
                if (System.nanoTime() - deadline >= 0) {
                    throw new IllegalStateException(
                            "table " + table.sqlName() + " does not balance: " + placed + " orders placed, "
                                    + actual.used() + " confirmed, " + actual.unbalancedRows()
                                    + " rows with held or missing units");
                }
                Thread.sleep(POLL_MILLIS);
            }
        }
    }

    private record Totals(long used, long unbalancedRows) {}

    private Totals totals(Table table) throws SQLException {
        return new Totals(Long.parseLong(query("select sum(used) from " + table.sqlName())), Long.parseLong(
                query("select count(*) from " + table.sqlName() + " where held <> 0 or free + used <> "
                        + Table.UNITS_PER_ROW)));
    }

    private String query(String sql) throws SQLException {
        try (Statement statement = connection.createStatement(); ResultSet result = statement.executeQuery(sql)) {
            result.next();
            return result.getString(1);
        }
    }

    @Override
    public void close() throws SQLException {
        try (site) {
            connection.close();
        }
    }
}
