package io.holdfast.tests.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.admin.health.CheckResult;
import io.holdfast.admin.health.Finding;
import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Confirm;
import io.holdfast.api.Operation;
import io.holdfast.api.Try;
import io.holdfast.cli.client.Query;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.client.ServerOptions;
import io.holdfast.cli.reconcile.CompleteXaCommand;
import io.holdfast.cli.reconcile.FenceOptions;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Tcc;
import io.holdfast.components.FreePort;
import io.holdfast.fence.BranchCall;
import io.holdfast.fence.Delivery;
import io.holdfast.fence.Dialect;
import io.holdfast.fence.Fence;
import io.holdfast.fence.FenceResult;
import io.holdfast.fence.FenceSettings;
import io.holdfast.tests.process.Cli;
import io.holdfast.tests.process.Eventually;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;

/** Orphaned reservations and XA branches on real databases: found, repaired as printed, and gone. */
@Tag("nightly")
@Timeout(300)
@ParameterizedClass
@EnumSource(value = Dialect.class, names = {"POSTGRESQL", "MARIADB"})
@SuppressWarnings("NullAway.Init") // set before the tests
class ReconciliationIT {

    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final AtomicInteger IDS = new AtomicInteger();
    private static final FenceSettings TABLES = FenceSettings.defaults().withCreate(FenceSettings.Create.ALWAYS)
            .withBarrierTable("barrier");

    @AutoClose
    private static final SqlServers DATABASES = new SqlServers();
    @AutoClose
    private static TenantServer server;

    private final Dialect dialect;
    private final String prefix = "zeta:t" + IDS.incrementAndGet() + "-";
    private final HikariDataSource pool = new HikariDataSource();
    private final JdbcTemplate db = new JdbcTemplate(Fence.joining(pool));
    private Holdfast shop;

    @Branch(value = "wallet", timeout = "30s")
    interface Wallet {
        @Try
        void reserve(int cents);

        @Confirm
        void confirm(int cents);

        @Cancel
        void cancel(int cents);
    }

    @Branch(value = "ledger", timeout = "30s")
    interface Ledger {
        @Try(xa = true)
        void book(int cents);
    }

    private record SqlWallet(JdbcTemplate db) implements Wallet {
        @Override
        public void reserve(int cents) {
            db.update("insert into journal values (?, 0)", cents);
        }

        @Override
        public void confirm(int cents) {
            db.update("insert into journal values (?, ?)", -cents, cents);
        }

        @Override
        public void cancel(int cents) {
            reserve(-cents);
        }
    }

    /** Runs the checks in this process, which is fast enough to repeat them under load. */
    private static final class Options {
        @Mixin
        ServerOptions server = new ServerOptions();
        @Mixin
        FenceOptions fences = new FenceOptions();
    }

    ReconciliationIT(Dialect dialect) {
        this.dialect = dialect;
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        server = new TenantServer(directory);
    }

    @BeforeEach
    void createDatabase() throws Exception {
        pool.setJdbcUrl(DATABASES.create(dialect, "shop" + IDS.get()));
        db.execute("create table journal (reserved int, spent int)");
        Fence.dtm(pool, TABLES).id();
        shop = server.connect("shop");
    }

    @AfterEach
    void close() {
        shop.close();
        pool.close();
    }

    private Fence fence(boolean isBarrier) {
        return isBarrier ? Fence.dtm(pool, TABLES) : Fence.local(pool, TABLES);
    }

    private Ledger ledger() {
        return shop.register(Ledger.class, cents -> db.update("insert into journal values (0, ?)", cents),
                Fence.xa(pool, TABLES));
    }

    private List<CheckResult> check(String token, String... more) throws Exception {
        return checkOnly(token, Stream.concat(Stream.of(more),
                Stream.of("--fence", pool.getJdbcUrl(), "--barrier-table=barrier", "--fence-grace=0s"))
                .toArray(String[]::new));
    }

    private static List<CheckResult> checkOnly(String token, String... arguments) throws Exception {
        Options options = CommandLine.populateCommand(new Options(), server.options(token, arguments));
        try (ServerClient client = options.server.open()) {
            return options.fences.check(client);
        }
    }

    private List<Finding> findings(String token) throws Exception {
        return check(token).stream().flatMap(result -> result.findings().stream()).toList();
    }

    private void assertClean() throws Exception {
        assertThat(check("viewer")).hasSize(2).allMatch(result -> result.status() == CheckResult.Status.CLEAN);
    }

    private void assertMoney(int reserved, int spent) {
        assertThat(db.queryForObject("select concat(sum(reserved), ' ', sum(spent)) from journal", String.class))
                .isEqualTo(reserved + " " + spent);
    }

    private static void post(String gid, String operation, Map<String, String> body) throws Exception {
        server.post("transactions/" + Query.encoded(gid) + "/" + operation,
                new ObjectMapper().writeValueAsString(body));
    }

    /** Finishes a transaction without calling its participants. */
    private static void settle(String gid, @Nullable String decision) throws Exception {
        post(gid, "operator/pause", Map.of("reason", "test"));
        if (decision != null) {
            post(gid, "decision", Map.of("decision", decision));
        }
        post(gid, "operator/settle", Map.of("reason", "test", "confirmGid", gid));
    }

    private Tcc order(String name) {
        return shop.tcc().gid(prefix + name).deadline(Duration.ofMinutes(10));
    }

    private static FenceResult deliver(Fence fence, String gid, String branchId, Operation operation) throws Exception {
        return fence.pass(new Delivery(new BranchCall(gid, branchId, operation), LIMIT, null), () -> true).result();
    }

    /** A branch that is prepared within a round trip of the settlement does not provably predate it. */
    private void awaitProvableAge() throws Exception {
        Eventually.holds("the branches have aged", LIMIT, () -> dialect != Dialect.POSTGRESQL || db
                .queryForList("select 1 from pg_prepared_xacts where prepared > now() - interval '3 seconds'")
                .isEmpty());
    }

    private void runAsPrinted(Finding finding, String gid) throws Exception {
        Process shell = new ProcessBuilder("bash", "-c", "holdfast() { printf '%s\\n' \"$@\"; }; "
                + Objects.requireNonNull(finding.command(), finding::toString).text()).start();
        List<String> arguments = new ArrayList<>(shell.inputReader().lines().skip(2).toList());
        if (dialect == Dialect.MARIADB) {
            assertThat(completeXa(arguments.toArray(String[]::new))).as("without the assertion").isOne();
            arguments.add("--unique-gid=" + gid);
        }
        assertThat(completeXa(arguments.toArray(String[]::new))).isZero();
    }

    private static int completeXa(String... arguments) throws IOException {
        return new CommandLine(new CompleteXaCommand()).execute(server.options("viewer", arguments));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void thePrintedStatementCompletesAReservationExactlyOnce(boolean isBarrier) throws Exception {
        Wallet wallet = shop.register(Wallet.class, new SqlWallet(db), fence(isBarrier));
        String paid = order("it's 订单").and(wallet::reserve, 100).hold();
        String dropped = order("dropped").and(wallet::reserve, 30).hold();
        assertClean();
        settle(paid, "confirm");
        settle(dropped, "cancel");

        assertManualReview(2);
        List<Finding> found = check("viewer", "--unique-gid", paid, "--unique-gid", dropped).getFirst().findings();
        assertThat(found).extracting(Finding::subject).containsExactlyInAnyOrder(paid, dropped);
        JdbcTemplate operator = new JdbcTemplate(pool);
        for (Finding finding : Stream.concat(found.stream(), found.stream()).toList()) {
            Wallet business = new SqlWallet(operator);
            IntConsumer repair = finding.advice().contains("participant's Confirm")
                    ? business::confirm
                    : business::cancel;
            new TransactionTemplate(new DataSourceTransactionManager(pool)).executeWithoutResult(transaction -> {
                if (operator.update(finding.advice().replaceFirst(".*SQL: ", "")) == 1) {
                    repair.accept(finding.subject().equals(paid) ? 100 : 30);
                }
            });
        }

        assertClean();
        assertMoney(0, 100);
        assertThat(deliver(fence(isBarrier), paid, "wallet.1", Operation.CONFIRM)).isEqualTo(FenceResult.ALREADY_DONE);
        assertThat(deliver(fence(isBarrier), dropped, "wallet.1", Operation.CANCEL))
                .isEqualTo(FenceResult.ALREADY_DONE);
    }

    @Test
    void thePrintedCommandAppliesTheDecisionToAPreparedBranch() throws Exception {
        Ledger ledger = ledger();
        String paid = order("x".repeat(70)).and(ledger::book, 100).hold();
        String dropped = order("dropped").and(ledger::book, 30).hold();
        awaitProvableAge();
        assertClean();
        settle(paid, "confirm");
        settle(dropped, "cancel");

        for (Finding finding : findings("viewer")) {
            runAsPrinted(finding, finding.subject().startsWith(dropped) ? dropped : paid);
        }

        assertClean();
        assertMoney(0, 100);
        assertThat(deliver(Fence.xa(pool, TABLES), dropped, "ledger.1", Operation.TRY)).isEqualTo(FenceResult.REFUSED);
    }

    @Test
    void aBranchOfADtmClientNeedsManualReview() throws Exception {
        String gid = prefix + "订单#1001";
        String request = "{\"gid\":\"" + gid + "\",\"trans_type\":\"xa\"";
        server.dtm("prepare", request + ",\"timeout_to_fail\":600}");
        post(gid, "operator/pause", Map.of("reason", "test"));
        server.dtm("registerBranch",
                request + ",\"branch_id\":\"01\",\"url\":\"http://127.0.0.1:" + FreePort.choose() + "/xa\"}");
        prepare(gid + "-01");
        server.dtm("submit", request + "}");
        assertClean();
        assertThat(completeXa("--fence", pool.getJdbcUrl(), "--xid", gid + "-01")).as("still the coordinator's")
                .isOne();
        settle(gid, null);

        assertManualReview(1);
        db.execute((dialect == Dialect.POSTGRESQL ? "commit prepared '" : "xa commit '") + gid + "-01'");

        assertClean();
        assertMoney(0, 7);
    }

    private void prepare(String name) throws Exception {
        String script = dialect == Dialect.POSTGRESQL
                ? "begin;WORK;prepare transaction ID"
                : "xa start ID;WORK;xa end ID;xa prepare ID";
        try (Connection session = DriverManager.getConnection(pool.getJdbcUrl());
                Statement sql = session.createStatement()) {
            for (String statement : script.split(";", -1)) {
                sql.execute(statement.replace("ID", "'" + name + "'").replace("WORK",
                        "insert into journal values (0, 7)"));
            }
        }
    }

    private void assertManualReview(int count) throws Exception {
        for (Finding finding : findings("viewer")) {
            assertThat(completeXa("--fence", pool.getJdbcUrl(), "--xid", finding.subject())).isOne();
        }
        assertThat(findings("viewer")).hasSize(count)
                .allMatch(finding -> finding.command() == null && !finding.advice().contains("SQL"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"routed ledger.1@n75aa75200f7c92c", "other_software"})
    void anUnattributableBranchIsAFinding(String name) throws Exception {
        prepare(name);
        assertManualReview(1);
        db.execute((dialect == Dialect.POSTGRESQL ? "rollback prepared '" : "xa rollback '") + name + "'");
    }

    @Test
    void aDecisionAfterARestoreNeedsManualReview(@TempDir Path directory) throws Exception {
        TenantServer shared = server;
        try (TenantServer own = new TenantServer(directory)) {
            server = own;
            shop.close();
            shop = own.connect("shop");
            Wallet wallet = shop.register(Wallet.class, new SqlWallet(db), fence(false));
            String gid = order("restored").and(wallet::reserve, 5).and(ledger()::book, 5).hold();
            String confirmed = order("confirmed").and(wallet::reserve, 7).hold();
            own.post("transactions", "{\"gid\":\"%sxa\",\"deadlineMillis\":600000}".formatted(prefix));
            own.dtm("prepareWorkflow", """
                    {"gid":"%sworkflow","trans_type":"workflow","query_prepared":"http://127.0.0.1:1/resume",
                     "custom_data":"{\\"name\\":\\"order\\"}"}"""
                    .formatted(prefix));
            own.dtm("submit", """
                    {"gid":"%ssaga","trans_type":"saga","payloads":["{}"],
                     "steps":[{"action":"http://127.0.0.1:1/act","compensate":"http://127.0.0.1:1/undo"}]}"""
                    .formatted(prefix));
            db.update("insert into holdfast_fence values (?, 'commit', 'confirmed', 0, 0)", prefix + "saga");
            own.restorePaused();
            assertThat(findings("viewer")).isEmpty();
            assertThat(check("viewer").toString()).contains("5 of 5 held transactions", confirmed, prefix + "xa");
            db.update("insert into barrier (trans_type, gid, branch_id, op, barrier_id, reason)"
                    + " values ('workflow', ?, '01', 'rollback', '01', 'rollback')", prefix + "workflow");
            assertThat(findings("viewer")).singleElement().asString().contains("was rolled back after the backup");
            db.update("delete from barrier where trans_type = 'workflow'");
            db.update("insert into barrier (trans_type, gid, branch_id, op, barrier_id, reason)"
                    + " values ('xa', ?, '02', 'action', '01', 'action')", prefix + "xa");
            assertThat(findings("viewer")).singleElement().asString().contains("was confirmed after the backup");
            db.update("update barrier set reason = 'rollback' where trans_type = 'xa'");
            assertThat(findings("viewer")).singleElement().asString().contains("was cancelled after the backup");
            db.update("delete from barrier where trans_type = 'xa'");
            own.post("transactions/" + prefix + "xa/decision", "{\"decision\":\"cancel\"}");
            db.update("update holdfast_fence set state = 'confirmed' where gid = ?", confirmed);
            assertThat(findings("viewer")).singleElement().asString().contains("was confirmed after the backup",
                    "tx confirm");
            settle(confirmed, "confirm");
            JsonNode consequences = own.get("viewer", "transactions/" + gid).path("consequences");
            assertThat(consequences).isNotEmpty().allMatch(command -> command.toString().contains("check_restored"));
            assertThat(consequences.toString()).contains("cancels_restored", "all_or_nothing");
            settle(gid, "cancel");

            assertManualReview(2);
            assertThat(findings("viewer")).allMatch(finding -> finding.advice().contains("predates a restore"));
            assertThat(own.get("viewer", "health-report").toString()).contains("runs with --paused");
        } finally {
            server = shared;
            deliver(Fence.xa(pool, TABLES), prefix + "restored", "ledger.1", Operation.CANCEL);
        }
    }

    @Test
    void aReservationNeedsManualReviewUnlessItsCallIsMissingInThisDatabase() throws Exception {
        Wallet wallet = shop.register(Wallet.class, new SqlWallet(db), fence(false));
        order("acknowledged").and(wallet::reserve, 1).run().get();
        Eventually.holds("the row is reopened", LIMIT,
                () -> db.update("update holdfast_fence set state = 'tried' where state = 'confirmed'") == 1);
        server.post("transactions", """
                {"gid":"%shttp","branches":[{"branchId":"01","confirm":"%2$s","cancel":"%2$s"}]}"""
                .formatted(prefix, "http://127.0.0.1:" + FreePort.choose()));
        settle(prefix + "http", "cancel");
        deliver(fence(false), prefix + "http", "01", Operation.TRY);

        Eventually.holds("both have finished", LIMIT, () -> findings("viewer").size() == 2);
        assertManualReview(2);
        assertThat(check("viewer", "--unique-gid", prefix + "http", "--unique-gid", prefix + "acknowledged").toString())
                .doesNotContain("SQL");
    }

    @Test
    void anInaccessibleDefaultTableIsIncomplete() throws Exception {
        fence(false).id();
        String user = dialect == Dialect.POSTGRESQL ? "sre" : "sre@'127.0.0.1'";
        db.execute("create user " + user);
        db.execute("grant select on journal to " + user);
        String url = "--fence=" + pool.getJdbcUrl().replaceFirst("\\?.*", "?user=sre");
        List<CheckResult> denied = checkOnly("viewer", url, "--barrier-table=none");
        assertThat(denied.getFirst().toString()).contains("Grant access");
        assertThat(denied.getLast().status()).isEqualTo(CheckResult.Status.CLEAN);
        db.execute("grant select on holdfast_fence to " + user);

        assertThat(checkOnly("viewer", url).getFirst().status()).isEqualTo(CheckResult.Status.INCOMPLETE);
        assertThat(checkOnly("viewer", url, "--barrier-table=none").getFirst().status())
                .isEqualTo(CheckResult.Status.CLEAN);
        assertThat(checkOnly("viewer", url, "--barrier-table=none", "--fence-table=none"))
                .extracting(CheckResult::status)
                .containsExactly(CheckResult.Status.SKIPPED, CheckResult.Status.CLEAN);
        if (dialect == Dialect.POSTGRESQL) {
            db.execute("alter table holdfast_fence enable row level security");
            assertThat(checkOnly("viewer", url, "--barrier-table=none").toString()).contains("row security");
        }
    }

    @Test
    void aBranchPreparedAfterTheTransactionIsLeftAlone() throws Exception {
        Fence xa = Fence.xa(pool, TABLES);
        String gid = order("reused").and(ledger()::book, 5).hold();
        settle(gid, "cancel");
        deliver(xa, gid, "ledger.1", Operation.CANCEL);
        db.update("delete from holdfast_fence where state = 'cancelled'");
        deliver(xa, gid, "ledger.1", Operation.TRY);

        int exitCode = completeXa("--fence", pool.getJdbcUrl(), "--xid", findings("viewer").getFirst().subject());

        assertThat(deliver(xa, gid, "ledger.1", Operation.CONFIRM)).isEqualTo(FenceResult.RAN);
        assertThat(exitCode).isOne();
    }

    @Test
    void anEmptyDefaultTableHidesNoOther() throws Exception {
        fence(false).id();
        Fence.dtm(pool, TABLES.withBarrierTable("dtm_barrier.barrier")).id();
        deliver(fence(true), "lost", "01", Operation.TRY);
        assertThat(checkOnly("viewer", "--fence", pool.getJdbcUrl()).getFirst().findings()).hasSize(1);
        assertThat(checkOnly("viewer", "--fence", DATABASES.create(dialect, "empty")).getFirst().status())
                .isEqualTo(CheckResult.Status.INCOMPLETE);
        if (dialect == Dialect.POSTGRESQL) {
            db.execute("create schema tenant");
            deliver(Fence.local(pool, TABLES.withTable("tenant.holdfast_fence")), "lost", "02", Operation.TRY);
            db.execute("alter schema tenant rename to \"Tenant-2\"");
            assertThat(findings("viewer").toString()).contains("\"Tenant-2\".holdfast_fence");
        }
    }

    @Test
    void aBranchInAnotherDatabaseIsNotClean() throws Exception {
        String other = DATABASES.create(dialect, "other");
        prepare("elsewhere");
        try {
            assertThat(checkOnly("viewer", "--fence", other, "--fence-grace=0s").getLast().status())
                    .isIn(CheckResult.Status.INCOMPLETE, CheckResult.Status.FOUND);
            assertThat(check("viewer", "--fence", other).getLast().notes()).isEmpty();
        } finally {
            db.execute((dialect == Dialect.POSTGRESQL ? "rollback prepared" : "xa rollback") + " 'elsewhere'");
        }
    }

    @Test
    void anOutcomeIsNeverGuessed() throws Exception {
        Fence xa = Fence.xa(pool, TABLES);
        String undecided = order("undecided").and(ledger()::book, 5).hold();
        settle(undecided, null);
        deliver(xa, prefix + "lost", "ledger.1", Operation.TRY);
        deliver(fence(false), prefix + "lost", "wallet.1", Operation.TRY);
        try {
            assertManualReview(3);
            assertThat(check("acme-viewer")).as("invisible transactions")
                    .allMatch(result -> result.status() == CheckResult.Status.INCOMPLETE);
        } finally {
            deliver(xa, undecided, "ledger.1", Operation.CANCEL);
            deliver(xa, prefix + "lost", "ledger.1", Operation.CANCEL);
        }
    }

    @Test
    void onlyOpenRowsOfExpiredTransactionsAreFindings() throws Exception {
        for (Fence fence : List.of(fence(false), fence(true))) {
            deliver(fence, "expired", "01", Operation.TRY);
            deliver(fence, "expired", "01", Operation.CONFIRM);
            deliver(fence, "expired", "02", Operation.CANCEL);
            deliver(fence, "expired-saga", "01", Operation.ACTION);
        }
        assertClean();

        db.update(
                "insert into barrier (gid, branch_id, op, barrier_id, reason) values ('expired', '01', 'try', '02', 'try')");
        for (String time : List.of("'2020-01-01'", "now()", "null")) {
            db.update("update barrier set create_time = " + time);
            assertThat(
                    checkOnly("viewer", "--fence", pool.getJdbcUrl(), "--barrier-table=barrier").getFirst().findings())
                    .singleElement().asString().contains("barrier 02");
        }
    }

    @Test
    void whatCannotBeReadIsIncomplete() throws Exception {
        assertThat(check("viewer", "--fence-table=misspelled").getFirst().status())
                .isEqualTo(CheckResult.Status.INCOMPLETE);
        assertThat(check("viewer", "--fence",
                pool.getJdbcUrl().replaceFirst("\\?.*", "_missing?user=nobody&password=hunter2")))
                .allMatch(result -> result.status() == CheckResult.Status.INCOMPLETE
                        && !result.toString().contains("hunter2"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void loadCausesNoFindingsEvenWithoutAGracePeriod(boolean isBarrier) throws Exception {
        Wallet wallet = shop.register(Wallet.class, new SqlWallet(db), fence(isBarrier));
        Ledger ledger = ledger();
        AtomicBoolean isDone = new AtomicBoolean();
        AtomicInteger orders = new AtomicInteger();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            List<Future<?>> load = Stream.of("a", "b", "x".repeat(70)).<Future<?>>map(name -> threads.submit(() -> {
                while (!isDone.get()) {
                    order(name + orders.incrementAndGet()).and(wallet::reserve, 1).and(ledger::book, 1).run().get();
                }
            })).toList();
            try {
                for (int run = 0; run < 25 || orders.get() < 50; run++) {
                    assertThat(load).noneMatch(Future::isDone);
                    assertClean();
                }
            } finally {
                isDone.set(true);
            }
        }
        Eventually.holds("every order is booked", LIMIT,
                () -> Objects.equals(db.queryForObject("select sum(spent) from journal", Integer.class),
                        2 * orders.get()));
    }

    @Test
    void doctorPrintsTheFindingWithoutPasswords(@TempDir Path directory) throws Exception {
        String paid = order("paid").and(ledger()::book, 1).hold();
        awaitProvableAge();
        settle(paid, "confirm");
        Cli.Outcome doctor = server.run("viewer", "doctor", "--fence", pool.getJdbcUrl() + "&sslpassword=hunter2",
                "--fence-grace=0s", "--bundle=" + directory.resolve("bundle.zip"),
                "--fence", pool.getJdbcUrl().replaceFirst("\\?.*", "?user=echoed"));
        runAsPrinted(findings("viewer").getFirst(), paid);

        assertThat(doctor.exitCode()).as("%s", doctor).isOne();
        assertThat(doctor.toString()).contains("holdfast tx complete-xa", "echoed").doesNotContain("hunter2");
        try (FileSystem zip = FileSystems.newFileSystem(directory.resolve("bundle.zip"))) {
            assertThat(Files.readString(zip.getPath("report.json")) + Files.readString(zip.getPath("report.txt")))
                    .contains(prefix + "paid").doesNotContain("echoed", "jdbc:");
        }
    }
}
