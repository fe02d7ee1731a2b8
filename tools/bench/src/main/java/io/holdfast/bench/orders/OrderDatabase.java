package io.holdfast.bench.orders;

import io.holdfast.bench.measure.ProcessUsage;
import io.holdfast.components.MariaDbServer;
import io.holdfast.components.MissingProgramException;
import io.holdfast.components.PostgresServer;
import io.holdfast.components.Sql;
import io.holdfast.components.WorkDirectory;
import io.holdfast.fence.Dialect;
import io.holdfast.fence.JdbcFence;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A database server with the order tables and synced commits. Used by one thread. */
public final class OrderDatabase implements AutoCloseable {
    private static final long POLL_MILLIS = 50;

    private final ProcessHandle server;
    private final String url;
    private final Connection connection;
    private long placed;

    private OrderDatabase(String url, Path pidFile) throws SQLException, IOException {
        this.server = ProcessHandle.of(Long.parseLong(Files.readAllLines(pidFile).getFirst())).orElseThrow();
        this.url = url;
        this.connection = DriverManager.getConnection(url);
    }

    /** The server ends with the directory. */
    public static OrderDatabase postgres(WorkDirectory site)
            throws MissingProgramException, IOException, InterruptedException, SQLException {
        // With mmap, a killed server leaves no files outside its directory.
        OrderDatabase database = new OrderDatabase(PostgresServer
                .startAttached(site, "--shared_buffers=512MB", "--dynamic_shared_memory_type=mmap").url("postgres"),
                site.resolve(PostgresServer.DATA).resolve("postmaster.pid"));
        database.require("show fsync", "on");
        database.require("show synchronous_commit", "on");
        database.createTables(Dialect.POSTGRESQL);
        return database;
    }

    /** The server ends with the directory. */
    public static OrderDatabase mariaDb(WorkDirectory site)
            throws MissingProgramException, IOException, InterruptedException, SQLException {
        // The socket is relative to the data directory, because its path is limited to 107 bytes.
        OrderDatabase database = new OrderDatabase(MariaDbServer.start(site, "--innodb-buffer-pool-size=512M",
                "--innodb-log-file-size=96M", "--socket=mariadb.socket").url("orders"),
                site.resolve("mariadb.pid"));
        database.require("select @@innodb_flush_log_at_trx_commit", "1");
        database.createTables(Dialect.MARIADB);
        return database;
    }

    private void require(String sql, String expected) throws SQLException {
        String actual = Sql.text(connection, sql);
        if (!actual.equals(expected)) {
            throw new IllegalStateException(
                    "commits are not durable: '" + sql + "' returned " + actual + ", required: " + expected);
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
        return ProcessUsage.treeCpuNanos(server);
    }

    /** The number of committed Confirms in the table that has fewer. */
    long confirmed() throws SQLException {
        return Sql.number(connection, "select least((select sum(used) from stock), (select sum(used) from money))");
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
        return new Totals(Sql.number(connection, "select sum(used) from " + table.sqlName()),
                Sql.number(connection, "select count(*) from " + table.sqlName() + " where held <> 0 or free + used <> "
                        + Table.UNITS_PER_ROW));
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
