package io.holdfast.fence;

import static io.holdfast.api.Operation.CANCEL;
import static io.holdfast.api.Operation.CONFIRM;
import static io.holdfast.api.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fence.Clerk.Call;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Many transactions over a bad network, with participants that are killed. SQL judges what is left. The long tests
 * take {@code -Dholdfast.transactions=N} and {@code -Dholdfast.seed=N}.
 */
@ParameterizedClass
@EnumSource(value = Variant.class, names = {"POSTGRESQL_READ_COMMITTED", "MARIADB_REPEATABLE_READ", "CONNECTOR_J",
        "MYSQL_REPEATABLE_READ"})
@Tag("extended")
class FencesAtScaleIT {
    private static final long SEED = Long.getLong("holdfast.seed", 20_261_223L);
    private static final int TRANSACTIONS = Integer.getInteger("holdfast.transactions", 100_000);
    private static final int ARTICLES = 50;
    private static final int PIECES = 1_000_000;
    private static final int INSTANCES = 2;
    private static final int CALLERS = 16;
    /** Calls that are on their way for long: each caller has so many. */
    private static final int LATE = 20;
    private static final long PATIENCE_SECONDS = 60;
    private static final long PATIENCE_HOURS = 2;
    private static final Set<String> DONE = Set.of("RAN", "ALREADY_DONE", "EMPTY");

    private final Variant variant;
    private final AtomicReferenceArray<ClerkProcess> instances = new AtomicReferenceArray<>(INSTANCES);
    private final AtomicInteger begun = new AtomicInteger();
    private final AtomicInteger confirmed = new AtomicInteger();
    private final AtomicLong sold = new AtomicLong();

    FencesAtScaleIT(Variant variant) {
        this.variant = variant;
    }

    @BeforeEach
    void prepare() throws SQLException {
        variant.require();
        try (Connection connection = variant.open()) {
            for (String table : List.of("article", "took", JdbcFence.DEFAULT_TABLE)) {
                Variant.execute(connection, "drop table if exists " + table);
            }
            for (String sql : JdbcFence.on(variant.dialect()).createTableSql()) {
                Variant.execute(connection, sql);
            }
            Variant.execute(connection, "create table took (gid varchar(128) not null, op varchar(16) not null)");
            Variant.execute(connection, "create table article (id integer primary key, free integer not null,"
                    + " held integer not null, sold integer not null)");
            try (PreparedStatement insert = connection.prepareStatement("insert into article values (?, ?, 0, 0)")) {
                for (int article = 0; article < ARTICLES; article++) {
                    insert.setInt(1, article);
                    insert.setInt(2, PIECES);
                    insert.executeUpdate();
                }
            }
        }
    }

    private long count(String sql) throws SQLException {
        try (Connection connection = variant.open();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            row.next();
            return row.getLong(1);
        }
    }

    @Test
    void eachTransactionTakesEffectOnce() throws Exception {
        run(200, 1);
    }

    @Test
    @Tag("nightly")
    void eachOfAHundredThousandTransactionsTakesEffectOnce() throws Exception {
        run(TRANSACTIONS, Math.max(1, TRANSACTIONS / 2_000));
    }

    private void run(int transactions, int kills) throws Exception {
        ExecutorService callers = Executors.newFixedThreadPool(CALLERS);
        try {
            for (int i = 0; i < INSTANCES; i++) {
                instances.set(i, new ClerkProcess(variant));
            }
            List<Future<?>> all = new ArrayList<>();
            for (int i = 0; i < CALLERS; i++) {
                all.add(callers.submit(() -> {
                    List<Call> late = new ArrayList<>();
                    for (int next = begun.getAndIncrement(); next < transactions; next = begun.getAndIncrement()) {
                        Random random = new Random(SEED + next);
                        transact("t-" + next, random, late);
                        if (late.size() > LATE) {
                            ask(late.remove(random.nextInt(late.size())), random);
                        }
                    }
                    for (Call call : late) {
                        ask(call, new Random(SEED));
                    }
                    return null;
                }));
            }
            for (int kill = 1; kill <= kills; kill++) {
                long at = (long) transactions * kill / (kills + 1);
                while (begun.get() < at && all.stream().noneMatch(Future::isDone)) {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
                }
                instances.getAndSet(kill % INSTANCES, new ClerkProcess(variant)).close();
            }
            for (Future<?> caller : all) {
                caller.get(PATIENCE_HOURS, TimeUnit.HOURS);
            }
        } finally {
            callers.shutdownNow();
            for (int i = 0; i < INSTANCES; i++) {
                ClerkProcess instance = instances.get(i);
                if (instance != null) {
                    instance.close();
                }
            }
        }
        judge();
    }

    /** One transaction as a caller and its coordinator do it, over a network that loses, doubles and delays. */
    private void transact(String gid, Random random, List<Call> late) throws Exception {
        int article = random.nextInt(ARTICLES);
        int pieces = 1 + random.nextInt(3);
        Call trying = new Call(gid, TRY, article, pieces);
        Call cancel = new Call(gid, CANCEL, article, pieces);
        int fate = random.nextInt(10);
        boolean isHeld = false;
        if (fate == 0) {
            // The Try comes long after its Cancel.
            late.add(trying);
        } else if (fate == 1) {
            // It is on its way together with its Cancel.
            atOnce(List.of(trying, cancel), random);
        } else {
            isHeld = atOnce(Collections.nCopies(1 + random.nextInt(2), trying), random).stream()
                    .anyMatch(DONE::contains);
        }
        boolean confirms = isHeld && fate > 3;
        Call decision = confirms ? new Call(gid, CONFIRM, article, pieces) : cancel;
        askUntilDone(decision, random);
        if (random.nextInt(4) == 0) {
            atOnce(List.of(decision, decision, trying), random);
        }
        if (random.nextInt(4) == 0) {
            late.add(random.nextBoolean() ? decision : trying);
        }
        if (confirms) {
            confirmed.incrementAndGet();
            sold.addAndGet(pieces);
        }
    }

    private String ask(Call call, Random random) throws Exception {
        return atOnce(List.of(call), random).get(0);
    }

    private void askUntilDone(Call call, Random random) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        for (String answer = ask(call, random); !DONE.contains(answer); answer = ask(call, random)) {
            assertThat(System.nanoTime()).as("seed %d, %s: %s", SEED, call, answer).isLessThan(deadline);
        }
    }

    /** The answers to calls that are on their way together, to whichever instances. */
    private List<String> atOnce(List<Call> calls, Random random) throws Exception {
        List<Future<String>> others = new ArrayList<>();
        for (Call call : calls) {
            ClerkProcess instance = instances.get(random.nextInt(INSTANCES));
            others.add(instance.send(call));
        }
        List<String> answers = new ArrayList<>();
        for (Future<String> other : others) {
            answers.add(other.get(PATIENCE_SECONDS, TimeUnit.SECONDS));
        }
        return answers;
    }

    private void judge() throws SQLException {
        assertThat(count("select sum(held) from article")).as("holds that are left, seed %d", SEED).isZero();
        assertThat(count("select sum(sold) from article")).as("seed %d", SEED).isEqualTo(sold.get());
        assertThat(count("select sum(free) from article")).isEqualTo((long) ARTICLES * PIECES - sold.get());
        assertThat(count("select count(*) from took where op = 'confirm'")).isEqualTo(confirmed.get()).isPositive();
        assertThat(count("select count(*) from (select gid from took group by gid"
                + " having sum(case when op = 'try' then 1 else 0 end) <> 1 or count(*) <> 2) wrong"))
                .as("transactions without exactly one Try and one end, seed %d", SEED).isZero();
    }

    @Test
    void callsThatAreSentThreeTimesTakeTheDistinctAmount() throws Exception {
        reserve(100, 40);
    }

    @Test
    @Tag("nightly")
    void tenThousandCallsOfTwoHundredClientsTakeTheDistinctAmount() throws Exception {
        reserve(10_000, 200);
    }

    private void reserve(int calls, int clients) throws Exception {
        List<Call> sent = new ArrayList<>();
        long distinct = 0;
        Random random = new Random(SEED);
        for (int i = 0; i < calls; i++) {
            Call call = new Call("r-" + i, TRY, 0, 1 + random.nextInt(5));
            distinct += call.pieces();
            sent.addAll(Collections.nCopies(3, call));
        }
        Collections.shuffle(sent, random);
        ExecutorService threads = Executors.newFixedThreadPool(clients);
        try (SmallPool pool = new SmallPool(variant::open)) {
            Clerk clerk = new Clerk(pool.dataSource());
            List<Callable<String>> deliveries = sent.stream().<Callable<String>>map(call -> () -> {
                long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
                String answer = clerk.answer(call);
                while (!DONE.contains(answer) && System.nanoTime() < deadline) {
                    answer = clerk.answer(call);
                }
                return answer;
            }).toList();
            for (Future<String> answer : threads.invokeAll(deliveries)) {
                assertThat(answer.get(PATIENCE_SECONDS, TimeUnit.SECONDS)).isIn(DONE);
            }
        } finally {
            threads.shutdownNow();
        }
        assertThat(count("select held from article where id = 0")).as("seed %d", SEED).isEqualTo(distinct);
        assertThat(count("select free from article where id = 0")).isEqualTo(PIECES - distinct);
    }
}
