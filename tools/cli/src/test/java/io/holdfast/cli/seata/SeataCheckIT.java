package io.holdfast.cli.seata;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.components.FreePort;
import io.holdfast.components.PostgresServer;
import io.holdfast.testkit.component.Components;
import io.holdfast.testkit.component.MariaDbServer;
import io.holdfast.testkit.component.OwnSite;
import java.io.IOException;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code holdfast seata check} on real databases. The tables have only the columns that the command reads. */
@Tag("nightly")
class SeataCheckIT {

    private static final String XID = "10.0.0.5:8091:42";

    private String url = "";

    @Test
    void onMariaDb() throws Exception {
        MariaDbServer.require();
        try (MariaDbServer server = MariaDbServer.start()) {
            url = server.url("shop");
            checksTablesAndServers();
            for (String id : new String[]{"'" + XID + "', '-7', 9752", "'" + XID + "-7'"}) {
                prepareOnMariaDb(id);
                expect(1, "prepared XA branches on its server: " + XID + "\n", "");
                execute("xa rollback " + id);
            }
            for (String type : new String[]{"uuid", "double", "binary(16)"}) {
                expectUnsafe("a primary key", "create table item (id " + type + " primary key)");
            }
            expectUnsafeValue("bigint unsigned", "9223372036854775807", "9223372036854775808");
            expectUnsafeValue("int unsigned", "2147483647", "2147483648");
            expectUnsafeValue("tinyint(1)", "1", "2");
            expectUnsafeValue("datetime", "'2000-01-01'", "'0000-00-00'");
            expectUnsafeValue("int auto_increment unique", "1", "0");
            execute("alter table undo_log add log_created datetime(6)");
            for (String type : new String[]{"year", "int invisible", "time(3)"}) {
                expectUnsafe("a column", "create table item (id int primary key, v " + type + ")");
            }
            expectUnsafe("fractions", "create table item (id int primary key, v datetime(3))");
            expectSafe("create table item (id int unsigned primary key, a float, b json, c blob, d time, e bit(8),"
                    + " f set('x'), g tinyint unsigned, h timestamp default now() on update now())");
            expectUnsafe("a trigger", "create table item (id bigint unsigned primary key)",
                    "create trigger audit after insert on item for each row set @a = 1");
            for (String engine : new String[]{"MyISAM", "Aria"}) {
                expectUnsafe("an engine", "create table item (id int primary key) engine " + engine);
            }
            execute("create table item (id int) engine MyISAM");
            assertThat(CheckRun.ofSchema("--non-at-database " + url).code()).isOne();
            execute("drop table item");
            checksHiddenFence();
            prepareOnMariaDb("'of-another-program'");
            expect(0, "Safe", "");
            execute("xa rollback 'of-another-program'", "set global read_only = 1");
            expect(3, "connect to the primary", "");
        }
    }

    @Test
    void onPostgres() throws Exception {
        Components.require(PostgresServer.programs());
        try (OwnSite site = OwnSite.create("seata-check")) {
            url = PostgresServer.startAttached(site, "-c", "max_prepared_transactions=2").url("postgres");
            checksTablesAndServers();
            expectUnsafe("a primary key", "create table item (id int, v int, primary key (id) include (v))");
            expectUnsafe("a primary key", "create table item (id int primary key deferrable)");
            expectUnsafe("a column name", "create table item (id int primary key, \"user\" text)");
            expectUnsafeValue("numeric", "1", "'NaN'");
            expectUnsafe("row security", "create table item (id int primary key)",
                    "alter table item enable row level security");
            expectUnsafe("an engine", "create unlogged table item (id int primary key)");
            expectUnsafe("a primary key", "create table item (id bytea primary key)");
            execute("create type mood as enum ('ok')");
            for (String type : new String[]{"time", "timetz", "int[]", "mood", "money"}) {
                expectUnsafe("a column", "create table item (id int primary key, v " + type + ")");
            }
            expectSafe("create table item (id uuid primary key, a real, b json, c text[], d time(0), e timestamp)");
            expectUnsafe("a trigger", "create table item (id uuid primary key)",
                    "create trigger audit before update on item for each row execute function suppress_redundant_updates_trigger()");
            expectUnsafe("an engine", "create table item (id int primary key)", "create table part () inherits (item)");
            expectUnsafe("a trigger", "create table item (id int primary key)",
                    "create rule skip as on update to item do instead nothing");
            expectUnsafe("a generated column", "create table item (id int generated always as identity primary key)");
            execute("create schema west", "create table item (id int primary key)",
                    "create table west.item (id int primary key)");
            expect(0, "Safe", "");
            execute("create table west.undo_log (xid text, branch_id bigint unique, log_status int, ext json)");
            assertThat(CheckRun.ofSchema("--database " + url).code()).isZero();
            execute("alter table west.item alter id type numeric");
            expectDefect("west.item: a different table");
            execute("drop schema west cascade", "drop table item");
            String encoded = Base64.getEncoder().encodeToString(XID.getBytes(UTF_8));
            for (String id : new String[]{"'9752_" + encoded + "_LTc='", "'" + XID + "-7'"}) {
                execute("begin", "prepare transaction " + id);
                expect(1, "prepared XA branches on its server: " + XID + "\n", "");
                execute("rollback prepared " + id);
            }
            execute("begin", "prepare transaction 'of-another-program'");
            expect(0, "Safe", "");
            execute("create schema east", "create table east.undo_log as select 'x' as xid, 0 as log_status");
            expect(1, "east.undo_log: remaining undo logs: x", "");
            execute("create user reader", "grant select on undo_log to reader");
            String owner = url;
            url = owner.replace("user=postgres", "user=reader");
            expect(3, "permission denied", "");
            url = owner;
            execute("drop schema east cascade", "alter table undo_log enable row level security");
            url = owner.replace("user=postgres", "user=reader");
            expect(3, "row security may hide rows", "");
        }
    }

    private void checksTablesAndServers() throws Exception {
        checksUndoLogs();
        checksFences();
        checksStateMachines();
        expectCascade();
        expectUnsafe("children", "create table item (id int primary key, code int not null unique)",
                "create table part (id int primary key, foreign key (id) references item (code) on update cascade)");
        String quote = url.startsWith("jdbc:postgresql") ? "\"" : "`";
        for (String name : new String[]{"current_role", "2024", "id-1"}) {
            expectUnsafe("a column name", "create table item (id int primary key, " + quote + name + quote + " int)");
        }
        expectUnsafe("a generated column",
                "create table item (id int primary key, twice int generated always as (id * 2) stored)");
        checksStore();
        try (ServerSocket running = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            String option = " --old-server 127.0.0.1:" + running.getLocalPort();
            expect(1, "still accepts connections", option);
            expect(0, "Stop the old coordinator", option + " --before-stop");
        }
    }

    private void addMissingKey(String table) throws Exception {
        assertThat(CheckRun.ofSchema("--database " + url).output()).contains(table + ": add a unique key");
        execute("alter table " + table + " add branch_id bigint, add unique (xid, branch_id)");
        assertThat(CheckRun.ofSchema("--database " + url).output()).doesNotContain("add a unique key");
    }

    private void expectCascade() throws Exception {
        expectUnsafe("children", "create table item (id int primary key)",
                "create table part (id int primary key, foreign key (id) references item (id) on delete cascade)");
    }

    private void expectUnsafe(String defect, String... statements) throws Exception {
        execute(statements);
        expectDefect(": " + defect);
        execute("drop table if exists part, item");
    }

    /** A defect is the same with either coordinator, so it never prevents a switch. */
    private void expectDefect(String text) throws IOException {
        CheckRun schema = CheckRun.ofSchema("--database " + url);
        assertThat(schema.output()).containsPattern("DEFECT .*item").contains(text);
        assertThat(schema.code()).isOne();
        expect(0, "Safe", "");
    }

    private void expectSafe(String table) throws SQLException {
        execute(table);
        CheckRun schema = CheckRun.ofSchema("--database " + url);
        assertThat(schema.code()).as(schema.output()).isZero();
        execute("drop table item");
    }

    private void expectUnsafeValue(String type, String safe, String unsafe) throws Exception {
        String column = url.startsWith("jdbc:postgresql") ? "\"order\"" : "`order`";
        execute("create table item (id int primary key, " + column + " " + type + ")",
                "insert into item values (1, " + safe + ")");
        assertThat(CheckRun.ofSchema("--database " + url).code()).isZero();
        execute("update item set " + column + " = " + unsafe);
        expectDefect("item: values that");
        execute("drop table item");
    }

    private void checksUndoLogs() throws Exception {
        expect(3, "doesn't exist", "");
        assertThat(CheckRun.of("--to holdfast --before-stop --non-at-database " + url).code()).isZero();
        execute("create table undo_log (xid varchar(128), log_status int)",
                "insert into undo_log (xid, log_status) values ('old', 1)");
        addMissingKey("undo_log");
        expect(0, "Safe to switch AT and XA to Holdfast.", "");
        expect(3, "doesn't exist", " --undo-table other");
        execute("insert into undo_log (xid, log_status) values ('" + XID + "', 0)");
        expect(1, "remaining undo logs: " + XID + "\n", " --wait 300ms");
        execute("create table card_undo (xid varchar(128), log_status int)");
        expect(1, "remaining undo logs: " + XID + "\n", " --undo-table card_undo");
        execute("drop table card_undo");
        assertThat(CheckRun.ofSchema("--database " + url).code()).isZero();
        assertThat(CheckRun.ofSchema("--undo-table other --database " + url).code()).isEqualTo(3);

        StringWriter output = new StringWriter();
        String arguments = arguments(" --wait 1min");
        CompletableFuture<CheckRun> waiting = CompletableFuture.supplyAsync(() -> CheckRun.of(arguments, output));
        while (!waiting.isDone() && !output.toString().contains("Waiting")) {
            TimeUnit.MILLISECONDS.sleep(10);
        }
        execute("delete from undo_log where log_status = 0");
        assertThat(waiting.get().output()).contains("Waiting", "Safe");
    }

    private void checksFences() throws Exception {
        expect(0, "is no tcc_fence_log", "");
        expect(3, "doesn't exist", " --fence-table other");
        execute("create table tcc_fence_log (xid varchar(128), status int)",
                "insert into tcc_fence_log values ('tried', 1), ('confirmed', 2), ('cancelled', 3), ('suspended', 4)");
        expect(1, "await phase 2: tried\n", "");
        execute("create table card_fence (xid varchar(128), status int)");
        expect(1, "await phase 2: tried\n", " --fence-table card_fence");
        execute("drop table card_fence");
        addMissingKey("tcc_fence_log");
        execute("drop table tcc_fence_log");
    }

    private void checksStateMachines() throws Exception {
        execute("create table seata_state_machine_inst (id varchar(128), is_running boolean, status text, compensation_status text)",
                "insert into seata_state_machine_inst values ('running', true, 'RU', null), ('failed', false, 'UN', null),"
                        + " ('compensating', false, 'UN', 'UN'), ('compensated', false, 'UN', 'SU'), ('done', false, 'SU', null)");
        expect(1, "unfinished state machines: compensating, failed, running\n", "");
        execute("drop table seata_state_machine_inst");
    }

    private void checksHiddenFence() throws Exception {
        String owner = url;
        execute("create user reader@'127.0.0.1'", "grant select on undo_log to reader@'127.0.0.1'");
        url = owner.substring(0, owner.indexOf('?')) + "?user=reader";
        expect(3, "tcc_fence_log", "");
        String reader = url;
        url = owner;
        execute("grant select on shop.* to reader@'127.0.0.1'");
        url = reader;
        expect(0, "Safe", "");
        url = owner;
    }

    private void checksStore() throws Exception {
        String store = " --seata-store " + url;
        expect(3, "doesn't exist", store);
        execute("create table global_table (xid varchar(128), status int, transaction_name varchar(128))",
                "create table branch_table (xid varchar(128))", "create table lock_table (xid varchar(128))",
                "insert into global_table values ('a', 2, 'pay'), ('b', 4, null), ('c', 9, '$Saga_pay')");
        expect(0, "Safe to switch to Holdfast.", store);
        for (String row : new String[]{"global_table values ('x', 1, 'pay')", "global_table values ('x', 12, 'pay')",
                "global_table values ('x', 4, '$Saga_pay')", "branch_table values ('x')", "lock_table values ('x')"}) {
            execute("insert into " + row);
            expect(1, ": x\n", store);
            execute("delete from " + row.substring(0, row.indexOf(' ')) + " where xid = 'x'");
        }
    }

    private void prepareOnMariaDb(String id) throws SQLException {
        execute("xa start " + id, "insert into undo_log (xid, log_status) values ('marker', 1)", "xa end " + id,
                "xa prepare " + id);
    }

    private void expect(int code, String text, String options) throws IOException {
        CheckRun run = CheckRun.of(arguments(options));
        assertThat(run.output()).contains(text);
        assertThat(run.code()).as(run.output()).isEqualTo(code);
        if (code != 0 || options.contains("--before-stop")) {
            assertThat(run.output()).doesNotContain("Safe");
        }
    }

    private String arguments(String options) throws IOException {
        return "--to holdfast --old-server 127.0.0.1:" + FreePort.choose() + " --database " + url + options;
    }

    private void execute(String... statements) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }
}
