package io.holdfast.tests.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.router.internal.dtm.Http;
import io.holdfast.tests.faults.FaultyLibc;
import io.holdfast.tests.faults.Relay;
import io.holdfast.tests.move.MovingShop.Ended;
import io.holdfast.tests.process.Eventually;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** What fails during a move, and what happens then. Whatever it is: each order is sold once or not at all, and its client hears which. */
@Tag("nightly")
@SuppressWarnings("deprecation") // uses the router's implementation types
class MoveFaultsIT {

    private static final String SETTINGS = """
            steps: [0%, 50%, 100%, drain]
            hold: {0%: 1ms}
            forward: by hand
            gates: {window: 2s, least: 20, slow: 100%}
            """;
    private static final long OUTAGE_MILLIS = 20_000;
    private static final int KILLS = 12;
    private static final int CLEAN = Integer.getInteger("holdfast.requests", 3_000);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path directory;

    private MovingShop shopAtHalf(int gateways) throws Exception {
        MovingShop shop = new MovingShop(directory, SETTINGS);
        shop.open(gateways);
        shop.awaitMove("advance", "50%");
        return shop;
    }

    private static void awaitOrders(MovingShop shop, int more) throws Exception {
        int before = shop.heard.size();
        Eventually.holds(more + " more orders", Duration.ofMinutes(10), () -> shop.heard.size() >= before + more);
    }

    @Test
    void withoutHoldfastNoNewRequestFails() throws Exception {
        try (MovingShop shop = shopAtHalf(2)) {
            awaitOrders(shop, 100);
            shop.fresh.sigkill();
            long killed = System.nanoTime();
            Eventually.pass(OUTAGE_MILLIS);
            assertThat(shop.failedSince(killed)).as("orders of %s", shop.heard.size()).isEmpty();
            assertThat(shop.move("status").out()).contains("by guard");

            shop.fresh.startAgain();
            shop.fresh.awaitListening();
            shop.judge();
        }
    }

    /** Its share fails as it did before the move. */
    @Test
    void withoutTheOldEngineAPersonLeadsOut() throws Exception {
        try (MovingShop shop = shopAtHalf(2)) {
            awaitOrders(shop, 100);
            shop.old.sigkill();
            awaitOrders(shop, 50);
            Ended ended = shop.move("advance", "100%", "--reason", "dtm is gone");
            assertThat(ended.code()).as(ended.out()).isZero();
            long changed = System.nanoTime();
            awaitOrders(shop, 100);
            assertThat(shop.failedSince(changed)).isEmpty();

            shop.old.startAgain();
            shop.old.awaitListening();
            shop.judge();
        }
    }

    @Test
    void withoutTheJournalNothingIsOrdered() throws Exception {
        try (MovingShop shop = shopAtHalf(2)) {
            awaitOrders(shop, 100);
            shop.journal.cut();
            long cut = System.nanoTime();
            // What was fixed before goes on.
            Eventually.pass(3_000);
            int sold = shop.sold().size();
            Eventually.holds("orders are refused", MovingShop.LIMIT, () -> shop.failedSince(cut).size() > 5);
            assertThat(shop.sold()).hasSize(sold);
            assertThat(shop.start("status").waitFor()).isNotZero();
            assertThat(Files.readString(directory.resolve("status.txt"))).contains("the journal", "cannot be used")
                    .doesNotContain("Exception");

            shop.journal.pass();
            awaitOrders(shop, 100);
            // Connections that stand still are no reason for a mismatch either.
            shop.journal.hold();
            Eventually.pass(8_000);
            shop.journal.pass();
            shop.judge();
        }
    }

    @Test
    void aGatewayThatDiesCostsNoOrder() throws Exception {
        Random random = new Random(1);
        try (MovingShop shop = shopAtHalf(3)) {
            for (int kill = 0; kill < KILLS; kill++) {
                Gateway gateway = shop.gateways.get(random.nextInt(3));
                awaitOrders(shop, 20 + random.nextInt(30));
                gateway.kill();
                if (kill % 4 == 3) {
                    shop.move("rollback");
                    shop.move("advance", "50%", "--reason", "test");
                }
                gateway.startAgain();
            }
            shop.judge();
        }
    }

    /** Its request has reached neither engine when it stops. Its client asks elsewhere, hears no, and then it goes on. */
    @Test
    void aGatewayThatStoodStillBeginsNothingLate() throws Exception {
        try (MovingShop shop = new MovingShop(directory, SETTINGS);
                Relay toHoldfast = new Relay(URI.create(shop.fresh.url()).getPort())) {
            shop.open(1);
            shop.awaitMove("advance", "100%", "--reason", "test");
            Gateway still = shop.gateway("http://127.0.0.1:" + toHoldfast.port());
            shop.gateways.add(still);
            String fixed = "select gid from holdfast_journal where upstream = 'holdfast' and state = 'WRITING'"
                    + " and began_at_millis < extract(epoch from clock_timestamp()) * 1000 - 1000";
            awaitOrders(shop, 100);
            toHoldfast.hold();
            Eventually.holds("a request is fixed and has not begun", MovingShop.LIMIT,
                    () -> !shop.value(fixed).isEmpty());
            still.pause();
            String gid = shop.value(fixed);
            String order = gid.split("-", -1)[1];
            // As if two minutes had passed.
            shop.execute("update holdfast_journal set began_at_millis = began_at_millis - 130000 where gid = '" + gid
                    + "'");
            Eventually.holds("it is void", MovingShop.LIMIT, () -> shop.value(
                    "select state from holdfast_journal where gid = '" + gid + "'").equals("ROLLED_BACK"));
            shop.repeat(List.of(order));
            Eventually.holds("its client hears no", MovingShop.LIMIT, () -> shop.heard.stream()
                    .anyMatch(one -> one.id().equals(order) && one.answer().equals("NO")));

            toHoldfast.pass();
            still.goOn();
            awaitOrders(shop, 50);
            assertThat(new Http(shop.fresh.url(), "").get("/api/v1/transactions/" + gid).text()).contains("CANCELLED");
            shop.judge();
            assertThat(shop.sold()).doesNotContainKey(order);
        }
    }

    @Test
    void clocksThatDifferByHoursChangeNothing() throws Exception {
        Path library = FaultyLibc.compile(directory);
        AtomicInteger processes = new AtomicInteger();
        List<Long> hours = List.of(-3L, 5L, -24L, 10L, -1L);
        List<FaultyLibc> clocks = new ArrayList<>();
        try (MovingShop shop = new MovingShop(directory, SETTINGS, () -> {
            try {
                int number = processes.getAndIncrement();
                FaultyLibc clock = new FaultyLibc(library, directory.resolve("clock-" + number));
                clock.moveClock(TimeUnit.HOURS.toSeconds(hours.get(number % hours.size())));
                clocks.add(clock);
                return clock.environment();
            } catch (java.io.IOException e) {
                throw new java.io.UncheckedIOException(e);
            }
        })) {
            shop.open(3);
            shop.pauseMillis = 0;
            shop.awaitMove("advance");
            awaitOrders(shop, CLEAN / 2);
            for (FaultyLibc clock : clocks) {
                clock.moveClock(TimeUnit.MINUTES.toSeconds(clocks.indexOf(clock) % 2 == 0 ? 10 : -10));
            }
            awaitOrders(shop, CLEAN / 2);
            shop.awaitMove("advance");
            awaitOrders(shop, 100);
            shop.judge();
            assertThat(shop.value("select count(*) from holdfast_journal where instance = 'adopted'")).isEqualTo("0");
            System.out.println("MOVE: clocks hours apart: orders=" + shop.heard.size() + " mismatches=0");
        }
    }

    @Test
    void toolsThatDieLeaveOneClearState() throws Exception {
        Random random = new Random(2);
        try (MovingShop shop = shopAtHalf(1)) {
            for (int kill = 0; kill < KILLS / 2; kill++) {
                String step = kill % 2 == 0 ? "100%" : "50%";
                Process command = shop.start("advance", step, "--reason", "test");
                command.waitFor(500 + random.nextInt(1_500), TimeUnit.MILLISECONDS);
                command.destroyForcibly().waitFor();
                String weight = shop.value("select document from holdfast_rules order by revision desc limit 1");
                assertThat(shop.move("status").out()).containsPattern(weight.contains("\"weight\":100,")
                        || weight.contains("\"weight\":100}") ? "order-service +100" : "order-service +50");
            }
            shop.killGuard();
            shop.awaitStatus("no controller");
            awaitOrders(shop, 50);
            shop.startGuard();
            Eventually.holds("a new guard", MovingShop.LIMIT,
                    () -> !shop.move("status").out().contains("no controller"));
            shop.judge();
        }
    }

    @Test
    void aSlowNewSideIsSentBack() throws Exception {
        // The gate needs 20 requests in a window, and a delay well above the old engine's latency on a busy machine.
        try (MovingShop shop = new MovingShop(directory, SETTINGS.replace("slow: 100%", "slow: 60%")
                .replace("window: 2s", "window: 15s")
                .replace("by hand", "auto").replace("0%: 1ms", "0%: 1ms, 50%: 1h"))) {
            shop.open(2);
            shop.awaitStatus("50%");
            awaitOrders(shop, 200);
            shop.slowMillis = 400;
            long slow = System.nanoTime();
            shop.awaitStatus("all traffic on the old engine");
            System.out.println("MOVE: slow new side: back after "
                    + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - slow) + " ms, window 15000 ms");
            assertThat(shop.value("select reason from holdfast_rules order by revision desc limit 1"))
                    .contains("p95 latency");
            shop.slowMillis = 0;
            // Nothing advances by itself now.
            Eventually.pass(12_000);
            assertThat(shop.value("select document from holdfast_rules order by revision desc limit 1"))
                    .isEqualTo("{}");
            shop.judge();
        }
    }

    @Test
    void lostRowsAreMadeAgain() throws Exception {
        try (MovingShop shop = shopAtHalf(2)) {
            awaitOrders(shop, 200);
            List<String> sold = List.copyOf(shop.sold().keySet());
            shop.execute("delete from holdfast_journal where told = 'yes' and state = 'COMMITTED'");
            long millis = Eventually.holds("all rows are there again", Duration.ofSeconds(15), () -> Integer.parseInt(
                    shop.value("select count(*) from holdfast_journal where instance = 'adopted'")) >= sold.size() / 2
                    && sold.stream().allMatch(id -> has(shop, id)));
            System.out.println("MOVE: " + sold.size() + " rows lost: made again within " + millis + " ms");
            shop.move("rollback");
            shop.repeat(sold);
            shop.judge();
        }
    }

    private static boolean has(MovingShop shop, String id) {
        try {
            return !shop.value("select 1 from holdfast_journal where gid like '%-" + id + "-%'").isEmpty();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
