package io.holdfast.tests.move;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.api.Mode;
import io.holdfast.components.FreePort;
import io.holdfast.components.Python;
import io.holdfast.router.Attempt;
import io.holdfast.router.Request;
import io.holdfast.router.Router;
import io.holdfast.router.Told;
import io.holdfast.router.engine.Engine;
import io.holdfast.router.engine.Status;
import io.holdfast.router.internal.journal.Database;
import io.holdfast.testkit.component.Components;
import io.holdfast.testkit.component.MariaDbServer;
import io.holdfast.tests.process.DocumentShell;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * The commands of docs/migration/from-seata-to-sdk.md as they stand there, but for addresses, on a real MariaDB. The test writes the tables as a Seata server
 * does.
 */
@Tag("nightly")
@SuppressWarnings("deprecation") // uses the router's implementation types
class SeataPageIT {

    private static final Path ROOT = Path.of(System.getProperty("holdfast.root", "../..")).toAbsolutePath();
    private static final String READER = "migration/seata_reader.py";
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final int BEGUN = 1;
    private static final int COMMITTING = 2;
    private static final int COMMIT_RETRYING = 3;
    private static final int ROLLING_BACK = 4;
    private static final List<String> SEATA_TABLES = List.of("""
            create table global_table (xid varchar(128) primary key, transaction_id bigint, status tinyint not null,
              application_id varchar(32), transaction_service_group varchar(32), transaction_name varchar(128),
              timeout int, begin_time bigint, application_data varchar(2000), gmt_create datetime,
              gmt_modified datetime)""", """
            create table branch_table (branch_id bigint primary key, xid varchar(128) not null, transaction_id bigint,
              resource_group_id varchar(32), resource_id varchar(256), branch_type varchar(8), status tinyint,
              client_id varchar(64), application_data varchar(2000), gmt_create datetime(6),
              gmt_modified datetime(6), key of_transaction (xid))""");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path place;

    private final AtomicLong lastId = new AtomicLong(9_865_897_084_624_897L);
    @SuppressWarnings("NullAway.Init") // set before each test
    private MariaDbServer server;
    @SuppressWarnings("NullAway.Init") // set before each test
    private DocumentShell shell;
    private Map<String, String> blocks = Map.of();
    private int reader;

    @BeforeEach
    void open() throws Exception {
        MariaDbServer.require();
        Python python = Components.python("pymysql");
        server = MariaDbServer.start();
        for (String table : SEATA_TABLES) {
            execute(table);
        }
        shell = new DocumentShell(place);
        shell.script("tools/holdfast", "exec '" + place.resolve("holdfast") + "' \"$@\"");
        ProcessBuilder interpreter = python.process();
        shell.script("tools/python3", "export PYTHONPATH='" + interpreter.environment().getOrDefault("PYTHONPATH", "")
                + "'\nexec " + interpreter.command().getFirst() + " \"$@\"");
        Files.createDirectories(place.resolve(READER).resolveSibling("."));
        Files.copy(ROOT.resolve(READER), place.resolve(READER));
        blocks = DocumentShell.blocks(ROOT.resolve("docs/migration/from-seata-to-sdk.md"), "seata");
        reader = FreePort.choose();
    }

    /** What a command has left running may be a child of one that has ended. */
    @AfterEach
    void close() throws Exception {
        if (shell != null) {
            shell.run("stop", "for file in reader.pid guard.pid; do test ! -f $file || kill -9 $(cat $file); done")
                    .waitFor();
            shell.close();
        }
        if (server != null) {
            server.close();
        }
    }

    private void execute(String sql, Object... values) throws SQLException {
        try (Connection connection = DriverManager.getConnection(server.url("seata"));
                PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < values.length; i++) {
                statement.setObject(i + 1, values[i]);
            }
            statement.execute();
        }
    }

    /** As a Seata server does. It makes the XID itself. */
    private String begin(String name, int status) throws SQLException {
        long id = lastId.addAndGet(2);
        String xid = "10.0.0.7:8091:" + id;
        execute("insert into global_table values (?, ?, ?, 'mall', 'mall_group', ?, 60000, ?, null, now(), now())", xid,
                id, status, name, System.currentTimeMillis());
        execute("insert into branch_table values (?, ?, ?, null, 'stock', 'TCC', 1, 'mall:10.0.0.8:54554',"
                + " '{\"actionContext\":{}}', now(6), now(6))", id + 1, xid, id);
        return xid;
    }

    private Process start(String block, ServerProcess holdfast) throws IOException {
        int database = URI.create(server.url("x").substring("jdbc:".length())).getPort();
        String commands = blocks.getOrDefault(block, "exit 9").replace("127.0.0.1:3306", "127.0.0.1:" + database)
                .replace("seata:secret@", "root@").replace("36788", Integer.toString(reader))
                .replace("http://127.0.0.1:36789", holdfast.url()).replace("migrate guard", "migrate guard --port 0")
                .replace("advance drain", "advance drain --reason test");
        return shell.run(block, commands, "HOLDFAST_JOURNAL_USER", "root");
    }

    private String run(String block, int code, ServerProcess holdfast) throws Exception {
        Process process = start(block, holdfast);
        assertThat(process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).as("%s ends", block).isTrue();
        assertThat(process.exitValue()).as("%s said: %s", block, shell.said(block)).isEqualTo(code);
        return shell.said(block);
    }

    /** Places an order as the page shows, with the end that it asks for. */
    private Told placeBySeata(String end, Attempt attempt) throws SQLException {
        String xid = begin(attempt.gid(), BEGUN);
        switch (end) {
            case "yes" -> execute("update global_table set status = ? where xid = ?", COMMITTING, xid);
            case "no" -> execute("update global_table set status = ? where xid = ?", ROLLING_BACK, xid);
            case "forgotten" -> execute("delete from global_table where xid = ?", xid);
            default -> {
                execute("update global_table set status = ? where xid = ?", COMMIT_RETRYING, xid);
                throw new IllegalStateException("no answer to commit");
            }
        }
        return end.equals("no") ? Told.rejected("insufficient_stock") : Told.committed();
    }

    private String state(String end) throws SQLException {
        try (Connection connection = DriverManager.getConnection(server.url("mall_order"));
                PreparedStatement query = connection.prepareStatement(
                        "select state, problem from holdfast_journal where gid like ?")) {
            query.setString(1, "seata-" + end + "-%");
            try (ResultSet row = query.executeQuery()) {
                return row.next() ? row.getString(1) + " " + row.getString(2) : "no row";
            }
        }
    }

    @Test
    void everyStepOfThePageWorks() throws Exception {
        assertThat(blocks.keySet()).containsExactly("reader", "look", "plan", "guard", "advance", "end");
        String old = begin("/createOrder", COMMITTING);
        begin("pay(java.lang.String, int)", BEGUN);
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(server.url("mall_order"));
        config.setTransactionIsolation("TRANSACTION_READ_COMMITTED");
        try (HikariDataSource journal = new HikariDataSource(config);
                ServerProcess holdfast = ServerProcess.start(place.resolve("new"), FreePort.choose())) {
            holdfast.awaitListening();
            run("reader", 0, holdfast);
            Eventually.holds("the reader listens", LIMIT, () -> shell.said("reader").contains("listening"));
            assertThat(run("look", 0, holdfast)).contains(old, "submitted", "/createOrder");

            assertThat(run("plan", 1, holdfast)).contains("journal tables", "1 x tcc /createOrder",
                    "1 x tcc /pay(java.lang.String, int)");
            try (Database tables = new Database(journal)) {
                for (String sql : tables.createTableSql()) {
                    tables.run(connection -> connection.createStatement().execute(sql));
                }
            }
            assertThat(run("plan", 0, holdfast)).contains("All checks passed");
            run("guard", 0, holdfast);

            Engine seata = Engine.reading("http://127.0.0.1:" + reader);
            try (Router<String> router = Router.<String>of("order-service").journal(journal)
                    .upstream("seata", Mode.TCC, seata, this::placeBySeata)
                    .upstream("holdfast", Mode.TCC, Engine.holdfast(holdfast.url()), (end, attempt) -> Told.pending())
                    .open()) {
                for (String end : List.of("yes", "no", "forgotten")) {
                    assertThat(router.place(end, Request.id(end)).answer().name()).as(end)
                            .isEqualTo(end.equals("no") ? "NO" : "YES");
                }
                assertThatThrownBy(() -> router.place("lost", Request.id("lost"))).hasMessage("no answer to commit");
                assertThat(router.place("lost", Request.id("lost"))).as("repeated").isEqualTo(Told.committed());
                for (String end : List.of("yes", "no", "forgotten", "lost")) {
                    String state = end.equals("no") ? "ROLLED_BACK null" : "COMMITTED null";
                    Eventually.holds(end + " is compared", LIMIT, () -> state(end).equals(state));
                }
            }
            assertThat(seata.find(old).status()).isEqualTo(Status.COMMITTING);
            assertThat(run("advance", 0, holdfast)).contains("is at 0%", "bypassed the router");
            execute("delete from global_table");
            assertThat(run("end", 0, holdfast)).contains("is at drain", "\"transactions\": []");
        }
    }
}
