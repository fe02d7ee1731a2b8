package io.holdfast.tests.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Holdfast;
import io.holdfast.client.Outcome;
import io.holdfast.components.FreePort;
import io.holdfast.testkit.component.MariaDbServer;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.ServerProcess;
import io.holdfast.tests.sdk.XaBank.Left;
import io.holdfast.tests.sdk.XaBank.Posting;
import io.holdfast.tests.sdk.XaBank.Right;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Transfers between MariaDB and PostgreSQL, which prepare them, while the service that writes is killed. */
class XaServicesIT {

    private static final int ACCOUNTS = 20;
    private static final long BALANCE = 1_000;
    /** In one transfer; so little that hardly an account runs dry. */
    private static final int MOST = 50;
    private static final int TRANSFERS = Integer.getInteger("holdfast.transfers", 1_000);
    private static final int KILLS = Integer.getInteger("holdfast.kills", 20);
    private static final int CALLERS = 4;
    private static final long SEED = Long.getLong("holdfast.seed", 7);
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final List<AutoCloseable> open = new ArrayList<>();
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path directory;
    @SuppressWarnings("NullAway.Init") // set by start
    private ServerProcess server;
    @SuppressWarnings("NullAway.Init") // set by start
    private Holdfast holdfast;
    private String leftUrl = "";
    private String rightUrl = "";

    private <T extends AutoCloseable> T opened(T resource) {
        open.add(resource);
        return resource;
    }

    @BeforeEach
    void start() throws Exception {
        MariaDbServer.require();
        leftUrl = opened(MariaDbServer.start()).url("bank");
        rightUrl = opened(EmbeddedPostgres.builder().setServerConfig("max_prepared_transactions", "100").start())
                .getJdbcUrl("postgres", "postgres");
        for (String url : List.of(leftUrl, rightUrl)) {
            try (Connection connection = DriverManager.getConnection(url);
                    Statement sql = connection.createStatement()) {
                sql.execute("create table account (id int primary key, balance bigint not null)");
                sql.execute("create table entry (gid varchar(128) not null)");
                for (int id = 0; id < ACCOUNTS; id++) {
                    sql.execute("insert into account values (" + id + ", " + BALANCE + ")");
                }
            }
        }
        server = opened(ServerProcess.start(directory.resolve("data"), FreePort.choose()));
        server.awaitListening();
        holdfast = opened(Holdfast.connect(Map.of("holdfast.server", server.url(), "holdfast.deadline", "20s")));
    }

    @AfterEach
    void end() throws Exception {
        for (AutoCloseable resource : open.reversed()) {
            resource.close();
        }
    }

    private Process bank() throws IOException {
        Process bank = JavaProcess.start(XaBank.class, directory.resolve("bank.txt"), server.url(), leftUrl, rightUrl);
        opened(bank::destroyForcibly);
        return bank;
    }

    private static List<String> rows(String url, String query) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement sql = connection.createStatement();
                ResultSet found = sql.executeQuery(query)) {
            List<String> rows = new ArrayList<>();
            while (found.next()) {
                rows.add(found.getString(1));
            }
            return rows;
        }
    }

    private List<String> inDoubt() throws SQLException {
        List<String> all = rows(leftUrl, "xa recover");
        all.addAll(rows(rightUrl, "select gid from pg_prepared_xacts"));
        return all;
    }

    private Outcome<Void> transfer(int from, int to, long amount, Runnable beforeTheDecision) {
        return holdfast.tcc().run(() -> {
            holdfast.branch(Left.class).add(new Posting(from, -amount));
            holdfast.branch(Right.class).add(new Posting(to, amount));
            beforeTheDecision.run();
        });
    }

    private void awaitBank() throws Exception {
        Eventually.holds("the bank works", LIMIT,
                () -> transfer(0, 0, 0, () -> {
                }) instanceof Outcome.Confirmed<Void> confirmed && confirmed.done());
    }

    /** Both databases have the same entries, the money is all there, and nothing is prepared any more. */
    private Set<String> requireWhole() throws Exception {
        Eventually.holds("nothing is in doubt", LIMIT, () -> inDoubt().isEmpty());
        List<String> left = rows(leftUrl, "select gid from entry");
        assertThat(rows(rightUrl, "select gid from entry")).containsExactlyInAnyOrderElementsOf(left)
                .doesNotHaveDuplicates();
        long money = Long.parseLong(rows(leftUrl, "select sum(balance) from account").getFirst())
                + Long.parseLong(rows(rightUrl, "select sum(balance) from account").getFirst());
        assertThat(money).isEqualTo(2 * ACCOUNTS * BALANCE);
        return new HashSet<>(left);
    }

    @Tag("nightly")
    @Test
    void aServiceThatDiesBetweenPrepareAndDecisionEndsItsBranchesWhenItIsBack() throws Exception {
        Process first = bank();
        awaitBank();
        Outcome<Void> confirmed = transfer(1, 2, 30, () -> {
            first.destroyForcibly().onExit().join();
            assertPrepared();
        });
        assertThat(confirmed).isInstanceOf(Outcome.Confirmed.class);
        Process second = bank();
        assertThat(requireWhole()).contains(confirmed.gid());
        Outcome<Void> cancelled = transfer(1, 2, 30, () -> {
            second.destroyForcibly().onExit().join();
            assertPrepared();
            throw new IllegalStateException("the caller has changed its mind");
        });
        assertThat(cancelled).isInstanceOf(Outcome.Cancelled.class);
        bank();
        assertThat(requireWhole()).contains(confirmed.gid()).doesNotContain(cancelled.gid());
        assertThat(rows(rightUrl, "select balance from account where id = 2")).containsExactly("1030");
        // HikariCP warns of each connection that it finds closed.
        assertThat(directory.resolve("bank.txt")).content().doesNotContain("marked as broken");
    }

    private void assertPrepared() {
        try {
            assertThat(rows(leftUrl, "xa recover")).hasSize(1);
            assertThat(rows(rightUrl, "select gid from pg_prepared_xacts")).hasSize(1);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Two instances do the branches; each kill hits one of them, and every fourth the coordinator. */
    @Tag("nightly")
    @Test
    void everyTransferIsMadeWholeOrNotAtAll() throws Exception {
        Process[] banks = {bank(), bank()};
        awaitBank();
        AtomicInteger confirmed = new AtomicInteger();
        Map<String, Outcome<Void>> outcomes = new ConcurrentHashMap<>();
        ExecutorService callers = Executors.newFixedThreadPool(CALLERS);
        try {
            List<Future<?>> ends = new ArrayList<>();
            for (int caller = 0; caller < CALLERS; caller++) {
                Random random = new Random(SEED + caller);
                ends.add(callers.submit(() -> {
                    while (confirmed.get() < TRANSFERS) {
                        Outcome<Void> outcome = transfer(random.nextInt(ACCOUNTS), random.nextInt(ACCOUNTS),
                                random.nextInt(-MOST, MOST + 1), () -> {
                                });
                        outcomes.put(outcome.gid(), outcome);
                        if (outcome instanceof Outcome.Confirmed) {
                            confirmed.incrementAndGet();
                        }
                    }
                }));
            }
            Random random = new Random(SEED);
            for (int kill = 1; kill <= KILLS; kill++) {
                int reached = kill * TRANSFERS / (KILLS + 1);
                Eventually.holds(reached + " transfers", LIMIT, () -> confirmed.get() >= reached);
                int hit = random.nextInt(banks.length);
                banks[hit].destroyForcibly().waitFor();
                if (kill % 4 == 0) {
                    server.sigkill();
                    server.startAgain();
                    server.awaitListening();
                }
                banks[hit] = bank();
            }
            for (Future<?> end : ends) {
                end.get();
            }
        } finally {
            callers.shutdownNow();
        }
        awaitBank();
        Set<String> made = requireWhole();
        for (Outcome<Void> outcome : outcomes.values()) {
            if (outcome instanceof Outcome.Confirmed) {
                assertThat(made).contains(outcome.gid());
            } else if (outcome instanceof Outcome.Cancelled) {
                assertThat(made).doesNotContain(outcome.gid());
            }
        }
        Map<String, Integer> reasons = new TreeMap<>();
        for (Outcome<Void> outcome : outcomes.values()) {
            if (outcome instanceof Outcome.Cancelled<Void> cancelled) {
                reasons.merge(cancelled.reason().replaceAll("[0-9]+", "N"), 1, Integer::sum);
            } else if (outcome instanceof Outcome.Pending) {
                reasons.merge("pending", 1, Integer::sum);
            }
        }
        System.out.println("XA: not made: " + reasons);
        System.out
                .println("XA: seed " + SEED + ", " + confirmed + " of " + outcomes.size() + " transfers made, " + KILLS
                        + " kills");
    }
}
