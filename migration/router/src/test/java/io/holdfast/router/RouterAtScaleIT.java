package io.holdfast.router;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.api.Mode;
import io.holdfast.router.engine.Status;
import io.holdfast.router.internal.journal.Change;
import io.holdfast.router.internal.journal.Database;
import io.holdfast.router.internal.journal.RulesTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** What a router costs, how fast a switch is, and that no request is ordered twice while the share changes all the time. It prints figures. */
@Tag("nightly")
@ParameterizedClass
@EnumSource(names = {"POSTGRESQL", "MARIADB"})
class RouterAtScaleIT {

    private static final String SERVICE = "order-service";
    private static final int SWITCHES = 100;
    private static final int RATE = 1_000;

    private final Journals journals;
    private final MemoryEngine old = new MemoryEngine(false);
    private final MemoryEngine tcc = new MemoryEngine(true);
    private final List<Router<String>> gateways = new ArrayList<>();
    private final List<HikariDataSource> pools = new ArrayList<>();
    private RulesTable rules;

    RouterAtScaleIT(Journals journals) {
        this.journals = journals;
    }

    @BeforeEach
    void open() throws Exception {
        pools.add(journals.fresh());
        pools.add(journals.pool("TRANSACTION_READ_COMMITTED"));
        for (HikariDataSource pool : pools) {
            gateways.add(Router.<String>of(SERVICE).journal(pool)
                    .upstream("old", Mode.SAGA, old, (item, attempt) -> old.order(attempt.gid(), true))
                    .upstream("new", Mode.TCC, tcc, (item, attempt) -> tcc.order(attempt.gid(), true)).open());
        }
        rules = new RulesTable(new Database(pools.get(0)), SERVICE);
    }

    @AfterEach
    void close() {
        gateways.forEach(Router::close);
        pools.forEach(HikariDataSource::close);
    }

    private void share(int percent) {
        assertThat(rules.enter(rules.latest().revision(),
                Change.override("{\"rules\": [{\"upstream\": \"new\", \"weight\": " + percent
                        + "}], \"default\": \"old\"}",
                        "test", "test")))
                .isTrue();
    }

    /** Sorted times of requests that come one after the other. */
    private long[] micros(String name) {
        long[] micros = new long[4_000];
        for (int i = 0; i < micros.length; i++) {
            long began = System.nanoTime();
            gateways.get(0).place("tea", Request.id(name + i));
            micros[i] = TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - began);
        }
        long[] warm = Arrays.copyOfRange(micros, micros.length / 2, micros.length);
        Arrays.sort(warm);
        return warm;
    }

    /** The flows here take no time, so that all of it is the journal's. */
    @Test
    void journalAndCopiesCostLittle() {
        share(50);
        long[] alone = micros("alone-");
        assertThat(rules.enter(rules.latest().revision(),
                Change.override("{\"rules\": [{\"upstream\": \"new\", \"weight\": 50}],"
                        + " \"default\": \"old\", \"shadow\": {\"upstream\": \"new\", \"weight\": 100}}",
                        "test",
                        "test")))
                .isTrue();
        long[] copied = micros("copied-");
        int half = alone.length / 2;
        int most = alone.length * 99 / 100;
        System.out.printf("%s: the journal costs p50 %d us, p99 %d us; with a copy of each request %d and %d us%n",
                journals, alone[half], alone[most], copied[half], copied[most]);
        assertThat(alone[half]).as("p50 in us").isLessThan(2_000);
        assertThat(copied[half]).as("p50 in us with copies").isLessThan(2_000);
    }

    @Test
    void aSwitchIsFastAndNoRequestFails() throws Exception {
        share(0);
        AtomicBoolean isOver = new AtomicBoolean();
        AtomicInteger placed = new AtomicInteger();
        AtomicInteger failed = new AtomicInteger();
        AtomicLong lastOld = new AtomicLong();
        AtomicLong lastNew = new AtomicLong();
        ExecutorService clients = Executors.newFixedThreadPool(32);
        long began = System.nanoTime();
        for (int client = 0; client < 32; client++) {
            Router<String> gateway = gateways.get(client % 2);
            var unused = clients.submit(() -> {
                for (int i = placed.getAndIncrement(); !isOver.get(); i = placed.getAndIncrement()) {
                    LockSupport.parkNanos(began + i * (1_000_000_000L / RATE) - System.nanoTime());
                    Router.Fixed fixed = gateway.fix(Request.id("switch-" + i));
                    // The journal's row says when it was fixed; here its answer does, which comes later.
                    (fixed.upstream().equals("old") ? lastOld : lastNew).accumulateAndGet(System.nanoTime(), Math::max);
                    if (fixed.gid().isEmpty()) {
                        failed.incrementAndGet();
                    }
                }
                return null;
            });
        }
        List<Long> millis = new ArrayList<>();
        for (int i = 0; i < SWITCHES; i++) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
            boolean toNew = i % 2 == 0;
            share(toNew ? 100 : 0);
            long changed = System.nanoTime();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
            millis.add(Math.max(0, TimeUnit.NANOSECONDS.toMillis((toNew ? lastOld : lastNew).get() - changed)));
        }
        isOver.set(true);
        clients.shutdown();
        assertThat(clients.awaitTermination(10, TimeUnit.SECONDS)).isTrue();
        Collections.sort(millis);
        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began);
        System.out.printf("%s: %d switches at %d requests/s: p50 %d ms, p99 %d ms, longest %d ms, failed %d%n",
                journals,
                SWITCHES, placed.get() / seconds, millis.get(SWITCHES / 2), millis.get(SWITCHES - 2),
                millis.get(SWITCHES - 1), failed.get());
        assertThat(millis.get(SWITCHES - 2)).as("p99 in ms").isLessThan(100);
        assertThat(millis.get(SWITCHES - 1)).as("longest in ms").isLessThan(1_000);
        assertThat(failed).hasValue(0);
    }

    @Test
    void tenThousandRequestsAreOrderedOnceEach() throws Exception {
        Map<String, Told> answers = new ConcurrentHashMap<>();
        ExecutorService clients = Executors.newFixedThreadPool(48);
        List<Future<?>> all = new ArrayList<>();
        for (int i = 0; i < 30_000; i++) {
            String id = "r" + i % 10_000;
            Random random = new Random(i);
            all.add(clients.submit(() -> {
                Told told = gateways.get(random.nextInt(2)).place("tea", Request.id(id).key(id));
                while (!told.isYes()) {
                    assertThat(told.isNo()).as(id).isFalse();
                    told = gateways.get(random.nextInt(2)).place("tea", Request.id(id).key(id));
                }
                answers.put(id, told);
            }));
        }
        for (int turn = 0; !all.stream().allMatch(Future::isDone); turn++) {
            share(turn * 37 % 101);
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
        }
        for (Future<?> one : all) {
            one.get();
        }
        clients.shutdown();
        Map<String, Integer> ordered = new ConcurrentHashMap<>();
        for (MemoryEngine engine : List.of(old, tcc)) {
            engine.transactions.forEach((gid, status) -> {
                assertThat(status).isEqualTo(Status.COMMITTED);
                ordered.merge(gid.split("-", -1)[1], 1, Integer::sum);
            });
        }
        assertThat(answers).hasSize(10_000);
        assertThat(ordered).hasSize(10_000).allSatisfy((id, times) -> assertThat(times).as(id).isEqualTo(1));
        assertThat(tcc.transactions).isNotEmpty();
    }
}
