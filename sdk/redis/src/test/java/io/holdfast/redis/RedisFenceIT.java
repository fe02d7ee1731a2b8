package io.holdfast.redis;

import static io.holdfast.api.Operation.ACTION;
import static io.holdfast.api.Operation.CANCEL;
import static io.holdfast.api.Operation.COMPENSATE;
import static io.holdfast.api.Operation.CONFIRM;
import static io.holdfast.api.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.NoTransactionException;
import io.holdfast.api.OngoingException;
import io.holdfast.api.Operation;
import io.holdfast.api.RejectedException;
import io.holdfast.client.internal.link.Answer;
import io.holdfast.client.internal.propagation.CurrentScope;
import io.holdfast.components.FreePort;
import io.holdfast.fence.Delivery;
import io.holdfast.fence.Fence;
import io.holdfast.fence.Passage;
import io.holdfast.redis.Shelf.Amounts;
import io.holdfast.redis.Shelf.Wish;
import io.holdfast.testkit.component.RedisServer;
import io.holdfast.testkit.fence.FenceVectors;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.cluster.RedisClusterClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The fence and its amounts on a real Redis, without a log. */
class RedisFenceIT {
    private static final Path ROOT = Path.of(System.getProperty("holdfast.root", "../.."));
    private static final String TEA = "holdfast:{tea}";
    private static final Wish ONE = new Wish("tea", 1);
    private static final AtomicLong GIDS = new AtomicLong();
    private static final int CLIENTS = 200;
    private static final long PATIENCE_SECONDS = 60;

    private static @Nullable RedisServer server;

    private final String gid = "g-" + GIDS.incrementAndGet();
    private RedisClient client;
    private RedisCommands<String, String> commands;
    private RedisFence fence;
    private Shelf shelf;

    @BeforeAll
    static void start() throws Exception {
        RedisServer.require();
        server = RedisServer.start();
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            server.close();
        }
    }

    private static String url(RedisServer of) {
        return "redis://127.0.0.1:" + of.port();
    }

    @BeforeEach
    void open() {
        client = RedisClient.create(url(Objects.requireNonNull(server)));
        commands = client.connect().sync();
        commands.flushall();
        fence = new RedisFence(client, null);
        fence.load("tea", 5, 1);
        shelf = Shelf.of(fence);
    }

    @AfterEach
    void close() {
        shelf.close();
        fence.close();
        client.shutdown();
    }

    private List<String> amounts() {
        return commands.hmget(TEA, "free", "held").stream().map(field -> field.getValueOrElse("none")).toList();
    }

    static List<FenceVectors.Sequence> sequences() throws IOException {
        return FenceVectors.read(ROOT);
    }

    private static int status(Answer answer) {
        if (answer instanceof Answer.Done) {
            return 200;
        }
        // The caller of a Try has cancelled it, so it needs no definite no.
        boolean isLate = answer instanceof Answer.Failed failed
                && failed.why().matches(".*(was cancelled before|is already cancelled).*");
        return isLate || answer instanceof Answer.Rejected ? 409 : 500;
    }

    @ParameterizedTest
    @MethodSource("sequences")
    void callsOneAfterTheOtherLeaveTheAmountsThatAreWritten(FenceVectors.Sequence sequence) throws Exception {
        deliver(sequence, 1);
    }

    @ParameterizedTest
    @MethodSource("sequences")
    void soDoCallsThatArriveSeveralTimesAtOnce(FenceVectors.Sequence sequence) throws Exception {
        deliver(sequence, 3);
    }

    private void deliver(FenceVectors.Sequence sequence, int times) throws Exception {
        for (FenceVectors.Call call : sequence.calls()) {
            Operation operation = Operation.valueOf(call.op().toUpperCase(Locale.ROOT));
            List<Answer> answers = atOnce(Collections.nCopies(times, () -> shelf.deliverUntilDone(gid, call.branchId(),
                    operation, new Wish("tea", call.pieces()))));
            assertThat(answers).as("%s: %s", call, answers).extracting(RedisFenceIT::status)
                    .containsOnly(call.status());
            assertThat(amounts()).as(call.toString()).containsExactly(Long.toString(call.stock().free()),
                    Long.toString(call.stock().held()));
        }
    }

    private static <T> List<T> atOnce(List<Callable<T>> calls) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(Math.min(CLIENTS, calls.size()));
        try {
            List<T> results = new ArrayList<>();
            for (Future<T> result : threads.invokeAll(calls)) {
                results.add(result.get(PATIENCE_SECONDS, TimeUnit.SECONDS));
            }
            return results;
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void callsThatAreSentThreeTimesByManyClientsTakeTheDistinctAmount() throws Exception {
        int calls = 2_000;
        fence.load("tea", 10_000, 2);
        List<Callable<Answer>> deliveries = new ArrayList<>();
        for (int i = 0; i < 3 * calls; i++) {
            String call = gid + "-" + i % calls;
            deliveries.add(() -> shelf.deliverUntilDone(call, "01", TRY, new Wish("tea", 2)));
        }
        Collections.shuffle(deliveries, new Random(1));
        assertThat(atOnce(deliveries)).hasOnlyElementsOfType(Answer.Done.class);
        assertThat(amounts()).containsExactly("6000", "4000");
    }

    @Test
    void aHoldSaysWhatIsLeftAndTooLittleIsADefiniteNo() {
        List<Long> left = new ArrayList<>();
        try (Shelf counting = new Shelf(fence, new Stocked() {
            @Override
            public void reserve(Wish wish) {
                left.add(fence.hold("tea", wish.pieces()));
            }
        })) {
            assertThat(counting.deliver(gid, TRY, new Wish("tea", 3))).isInstanceOf(Answer.Done.class);
            assertThat(counting.deliver(gid + "b", TRY, new Wish("tea", 3))).isEqualTo(
                    new Answer.Rejected("insufficient", "tea has 2 left, but the request is for 3"));
        }
        assertThat(left).containsExactly(2L);
    }

    /** A participant of which tests write one method. */
    private abstract class Stocked implements Shelf.Stock {
        @Override
        public void sell(Wish wish) {
            fence.confirm(wish.item(), wish.pieces());
        }

        @Override
        public void release(Wish wish) {
            fence.release(wish.item(), wish.pieces());
        }
    }

    @Test
    void aMethodThatNamesAnAccountTwiceIsRefused() {
        try (Shelf twice = new Shelf(fence, new Stocked() {
            @Override
            public void reserve(Wish wish) {
                fence.hold("tea", 1);
                fence.hold("tea", 1);
            }

            @Override
            public void release(Wish wish) {
                fence.release("tea", 1);
                fence.release("tea", 1);
            }
        })) {
            assertThat(twice.deliver(gid, TRY, ONE)).asString().contains("called twice");
            assertThat(twice.deliver(gid, CANCEL, ONE)).isInstanceOf(Answer.Done.class);
            assertThat(amounts()).containsExactly("5", "0");
        }
    }

    @Test
    void aRetryByAdviceMayNameItAgain() {
        try (Shelf retried = new Shelf(fence, new Stocked() {
            @Override
            public void reserve(Wish wish) {
                fence.hold("tea", 1);
                CurrentScope.beforeRetry(null);
                fence.hold("tea", 1);
            }
        })) {
            assertThat(retried.deliver(gid, TRY, ONE)).isInstanceOf(Answer.Done.class);
            assertThat(amounts()).containsExactly("4", "1");
        }
    }

    @Test
    void theCancelOfATryThatWasRefusedForItsAccountSucceeds() {
        Wish nameless = new Wish("", 1);
        assertThat(shelf.deliver(gid, TRY, nameless)).asString().contains("the name of the account");
        assertThat(shelf.deliver(gid, CANCEL, nameless)).isInstanceOf(Answer.Done.class);
    }

    @Test
    void underAnotherFenceAnActionThatRedisMayHaveForgottenIsNotCompensatedSilently() {
        try (Shelf other = Shelf.of(fence, Fence.none())) {
            assertThat(other.deliver(gid, ACTION, ONE)).isInstanceOf(Answer.Done.class);
            assertThat(other.compensate(gid, ONE, Duration.ofDays(31))).asString().contains("needs manual review");
            assertThat(amounts()).containsExactly("4", "0");
            assertThat(other.compensate(gid, ONE, Duration.ofDays(29))).isInstanceOf(Answer.Done.class);
            assertThat(amounts()).containsExactly("5", "0");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"tea", "unknown"})
    void aReleaseCannotCreditAnAccount(String account) {
        try (Shelf refunds = new Shelf(fence, new Stocked() {
            @Override
            public void reserve(Wish wish) {
                fence.release(account, 1);
            }
        })) {
            assertThat(refunds.deliver(gid, TRY, ONE)).asString().contains("would refund nothing");
            assertThat(amounts()).containsExactly("5", "0");
        }
    }

    @Test
    void aTryMayReleaseEveryAccountAfterAFailedHold() {
        fence.load("milk", 0, 1);
        try (Shelf careful = new Shelf(fence, new Stocked() {
            @Override
            public void reserve(Wish wish) {
                List<String> accounts = List.of("tea", "milk", "sugar");
                try {
                    accounts.forEach(account -> fence.hold(account, 1));
                } catch (RejectedException e) {
                    accounts.forEach(account -> fence.release(account, 1));
                    throw e;
                }
            }
        })) {
            assertThat(careful.deliver(gid, TRY, ONE)).isInstanceOf(Answer.Rejected.class);
            assertThat(amounts()).containsExactly("5", "0");
        }
    }

    @Test
    void aLaterVersionReplacesWhatIsFreeAndLeavesHolds() {
        shelf.deliver(gid, TRY, new Wish("tea", 2));
        fence.load("tea", 100, 1);
        assertThat(amounts()).containsExactly("3", "2");
        fence.load("tea", 100, 10);
        fence.load("tea", 7, 9);
        assertThat(amounts()).containsExactly("100", "2");
        shelf.deliver(gid, CANCEL, new Wish("tea", 2));
        assertThat(amounts()).containsExactly("102", "0");
    }

    @Test
    void aCancelWaitsForATryThatMayStillRunAndThenReleasesWhatItHeld() throws Exception {
        CountDownLatch held = new CountDownLatch(1);
        CountDownLatch goOn = new CountDownLatch(1);
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try (Shelf slow = new Shelf(fence, new Stocked() {
            @Override
            public void reserve(Wish wish) {
                fence.hold("tea", 1);
                held.countDown();
                awaitQuietly(goOn);
            }
        })) {
            Future<Answer> trying = thread.submit(() -> slow.deliver(gid, TRY, ONE));
            assertThat(held.await(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
            assertThat(slow.deliver(gid, CANCEL, ONE)).isInstanceOfSatisfying(Answer.Ongoing.class,
                    ongoing -> assertThat(ongoing.askAgain()).isBetween(Duration.ofSeconds(5), Duration.ofSeconds(10)));
            goOn.countDown();
            assertThat(trying.get(PATIENCE_SECONDS, TimeUnit.SECONDS)).isInstanceOf(Answer.Done.class);
            assertThat(slow.deliver(gid, CANCEL, ONE)).isInstanceOf(Answer.Done.class);
        } finally {
            thread.shutdownNow();
        }
        assertThat(amounts()).containsExactly("5", "0");
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await(PATIENCE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTryThatIsSlowerThanItsTimeLeavesNothing(boolean holdsBefore) throws Exception {
        Duration timeout = Duration.ofMillis(150);
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch cancelled = new CountDownLatch(1);
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try (Shelf slow = new Shelf(fence, new Stocked() {
            @Override
            public void reserve(Wish wish) {
                if (holdsBefore) {
                    fence.hold("tea", 1);
                }
                begun.countDown();
                awaitQuietly(cancelled);
                if (!holdsBefore) {
                    fence.hold("tea", 1);
                }
            }
        })) {
            Future<Answer> trying = thread.submit(() -> slow.deliver(gid, "01", TRY, ONE, timeout));
            assertThat(begun.await(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
            assertThat(slow.deliverUntilDone(gid, "01", CANCEL, ONE)).isInstanceOf(Answer.Done.class);
            cancelled.countDown();
            assertThat(trying.get(PATIENCE_SECONDS, TimeUnit.SECONDS)).isInstanceOf(Answer.Failed.class);
        } finally {
            thread.shutdownNow();
        }
        assertThat(amounts()).containsExactly("5", "0");
    }

    @Test
    void amountsNeedNoFenceOfThisKind() {
        try (Shelf alone = new Shelf(Fence.none(), new Amounts(fence))) {
            alone.deliver(gid, CANCEL, ONE);
            assertThat(alone.deliver(gid, TRY, ONE)).asString().contains("already cancelled");
            String other = gid + "b";
            for (Operation operation : new Operation[]{TRY, TRY, CONFIRM, CONFIRM, TRY}) {
                assertThat(alone.deliver(other, operation, ONE)).isInstanceOf(Answer.Done.class);
            }
            assertThat(alone.deliver(other, CANCEL, ONE)).asString().contains("has already confirmed 1 of tea");
        }
        assertThat(amounts()).containsExactly("4", "0");
    }

    @Test
    void mistakesAreNamed() {
        assertThat(shelf.deliver(gid, TRY, new Wish("coffee", 1))).asString().contains("load(\"coffee\"");
        assertThat(shelf.deliver(gid, CANCEL, new Wish("coffee", 1))).isInstanceOf(Answer.Done.class);
        String other = gid + "b";
        shelf.deliver(other, TRY, new Wish("tea", 2));
        assertThat(shelf.deliver(other, CONFIRM, ONE)).asString().contains("reserved 2 of tea, not 1");
        assertThat(shelf.deliver(other + "c", TRY, new Wish("tea", 0))).asString().contains("allowed: 1 to");
        assertThat(shelf.deliver(other + "c", CANCEL, new Wish("tea", 0))).isInstanceOf(Answer.Done.class);
        assertThat(shelf.deliver(other + "d", TRY, new Wish("}tea", 1))).asString().contains("slots");
        assertThatThrownBy(() -> fence.hold("tea", 1)).isInstanceOf(NoTransactionException.class);
        assertThatThrownBy(() -> fence.load("tea", -1, 3)).hasMessageContaining("allowed: 0 to");
        assertThatThrownBy(() -> new RedisFence(client, null, Duration.ofMinutes(1))).hasMessageContaining("PT1H");
        commands.hset(TEA, "held", "0.0");
        assertThat(shelf.deliver(other + "e", TRY, ONE)).asString().contains("whole numbers");
        assertThat(amounts()).containsExactly("3", "0.0");
    }

    @Test
    void aFullRedisStillEndsWhatItHolds() throws Exception {
        String toCancel = gid + "b";
        shelf.deliver(gid, TRY, ONE);
        shelf.deliver(toCancel, TRY, ONE);
        commands.configSet("maxmemory", "1");
        try {
            assertThat(shelf.deliver(gid + "c", TRY, ONE)).asString().contains("OOM");
            assertThat(shelf.deliver(gid, CONFIRM, ONE)).isInstanceOf(Answer.Done.class);
            assertThat(shelf.deliver(toCancel, CANCEL, ONE)).isInstanceOf(Answer.Done.class);
        } finally {
            commands.configSet("maxmemory", "0");
        }
        assertThat(amounts()).containsExactly("4", "0");
    }

    @Test
    void aFinishedBranchGoesAndAHoldStays() {
        shelf.deliver(gid, TRY, ONE);
        assertThat(commands.keys("holdfast:*")).allSatisfy(key -> assertThat(commands.ttl(key)).isEqualTo(-1));
        shelf.deliver(gid, CONFIRM, ONE);
        shelf.deliver(gid + "b", ACTION, ONE);
        shelf.deliver(gid + "c", COMPENSATE, ONE);
        List<String> finished = commands.keys("holdfast:*").stream().filter(key -> !key.equals(TEA)).toList();
        // The Compensate has met no action, so its method has not run.
        assertThat(finished).hasSize(5)
                .allSatisfy(
                        key -> assertThat(commands.ttl(key)).isBetween(RedisFence.KEEP.toSeconds() - 60, 30 * 86_400L));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMethodThatCatchesAFailureOfRedisIsNotDone(boolean hasAnotherFence) {
        try (Shelf catching = new Shelf(hasAnotherFence ? Fence.none() : fence, new Stocked() {
            @Override
            public void reserve(Wish wish) {
                commands.configSet("maxmemory", "1");
                try {
                    assertThatThrownBy(() -> fence.hold("tea", 1)).hasMessageContaining("OOM");
                } finally {
                    commands.configSet("maxmemory", "0");
                }
                if (wish.pieces() == 2) {
                    fence.hold("tea", 1);
                } else if (wish.pieces() == 3) {
                    throw new OngoingException(Duration.ofSeconds(1));
                }
            }
        })) {
            assertThat(catching.deliver(gid, TRY, ONE)).asString().contains("effect may not be stored");
            assertThat(catching.deliver(gid + "c", TRY, new Wish("tea", 3))).asString()
                    .contains("effect may not be stored");
            assertThat(catching.deliver(gid + "b", TRY, new Wish("tea", 2))).isInstanceOf(Answer.Done.class);
        }
        assertThat(amounts()).containsExactly("4", "1");
    }

    @Test
    void whatAnActionHoldsIsConfirmed() {
        try (Shelf holding = new Shelf(fence, new Shelf.Sale() {
            @Override
            public void sell(Wish wish) {
                fence.hold(wish.item(), wish.pieces());
            }

            @Override
            public void takeBack(Wish wish) {
                fence.release(wish.item(), wish.pieces());
            }
        }, new Amounts(fence))) {
            assertThat(holding.deliver(gid, ACTION, ONE)).isInstanceOf(Answer.Done.class);
            assertThat(amounts()).containsExactly("4", "0");

            holding.deliver(gid, COMPENSATE, ONE);
            assertThat(amounts()).containsExactly("5", "0");
        }
    }

    private Shelf releasingAfter(Runnable check) {
        return new Shelf(fence, new Shelf.Sale() {
            @Override
            public void sell(Wish wish) {
                fence.hold(wish.item(), wish.pieces());
                check.run();
                fence.release(wish.item(), wish.pieces());
                throw new RejectedException("declined", "the risk is too high");
            }

            @Override
            public void takeBack(Wish wish) {
                fence.release(wish.item(), wish.pieces());
            }
        }, new Amounts(fence));
    }

    @Test
    void anOverdueActionCannotRefundWhatALaterRunHasCompleted() {
        try (Shelf overdue = releasingAfter(() -> assertThat(CompletableFuture
                .supplyAsync(() -> shelf.deliverUntilDone(gid, "01", ACTION, ONE)).join())
                .isInstanceOf(Answer.Done.class))) {
            assertThat(overdue.deliver(gid, "01", ACTION, ONE, Duration.ofSeconds(1))).asString()
                    .contains("after the timeout");
            assertThat(amounts()).containsExactly("4", "0");
        }
    }

    @Test
    void anActionThatHasReleasedRepeatsItsRejection() {
        try (Shelf releasing = releasingAfter(() -> {
        })) {
            assertThat(releasing.deliver(gid, ACTION, ONE)).isInstanceOf(Answer.Rejected.class);
            assertThat(releasing.deliverUntilDone(gid, "01", ACTION, ONE)).isInstanceOf(Answer.Rejected.class);
            assertThat(amounts()).containsExactly("5", "0");
        }
    }

    @Test
    void aHoldIsRefusedBehindAFenceThatWouldSkipItsRelease() {
        Fence rollingBack = new Fence() {
            @Override
            public String kind() {
                return "local";
            }

            @Override
            public String id() {
                return "";
            }

            @Override
            public boolean skipsUndoOfFailure() {
                return true;
            }

            @Override
            public Passage pass(Delivery delivery, Callable<?> method) throws Exception {
                return Fence.none().pass(delivery, method);
            }
        };
        try (Shelf local = Shelf.of(fence, rollingBack)) {
            assertThat(local.deliver(gid, TRY, ONE)).asString().contains("Use the fence redis or intent");
        }
        assertThat(amounts()).containsExactly("5", "0");
    }

    @Test
    void aConfirmWhoseRowIsLostMeanwhileIsNotDone() {
        shelf.deliver(gid, TRY, ONE);
        try (Shelf losing = new Shelf(fence, new Stocked() {
            @Override
            public void reserve(Wish wish) {
                throw new UnsupportedOperationException();
            }

            @Override
            public void sell(Wish wish) {
                super.sell(wish);
                commands.flushall();
            }
        })) {
            assertThat(losing.deliver(gid, CONFIRM, ONE)).asString().contains("was lost while the method ran");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"allkeys-lru", "volatile-lru"})
    void aRedisThatWouldDeleteKeysIsRefused(String policy) {
        commands.configSet("maxmemory-policy", policy);
        commands.configSet("maxmemory", "100mb");
        try (RedisFence other = new RedisFence(client, null)) {
            assertThatThrownBy(other::id).hasMessageContaining("maxmemory-policy");
        } finally {
            commands.configSet("maxmemory", "0");
            commands.configSet("maxmemory-policy", "noeviction");
        }
    }

    @Test
    void aChangeOfTheEvictionPolicyIsReported() throws Exception {
        try (RedisFence other = new RedisFence(client, null)) {
            assertThat(other.evictionPolicy()).isEmpty();
            other.id();
            assertThat(other.evictionPolicy()).contains("noeviction");
            commands.configSet("maxmemory-policy", "allkeys-lru");
            commands.configSet("maxmemory", "100mb");
            Eventually.holds("the policy is reported",
                    () -> other.evictionPolicy().orElseThrow().equals("allkeys-lru"));
        } finally {
            commands.configSet("maxmemory", "0");
            commands.configSet("maxmemory-policy", "noeviction");
        }
    }

    private static void awaitCluster(RedisServer node) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        while (!node.command("CLUSTER", "INFO").contains("cluster_state:ok")) {
            assertThat(System.nanoTime()).isLessThan(deadline);
        }
    }

    @Test
    @Tag("extended")
    void inAClusterAccountAndMarksShareASlot(@TempDir Path log) throws Exception {
        // Without an own port for its cluster it takes its port and 10,000, which may be in use.
        try (RedisServer node = RedisServer.start("--cluster-enabled", "yes", "--cluster-port",
                Integer.toString(FreePort.choose()))) {
            node.command("CLUSTER", "ADDSLOTSRANGE", "0", "16383");
            awaitCluster(node);
            RedisClient single = RedisClient.create(url(node));
            try (RedisFence wrong = new RedisFence(single, null)) {
                assertThatThrownBy(wrong::id).hasMessageContaining("RedisClusterClient");
            } finally {
                single.shutdown();
            }
            RedisClusterClient cluster = RedisClusterClient.create(url(node));
            try (RedisFence right = new RedisFence(cluster, log); Shelf spread = Shelf.of(right)) {
                for (String account : new String[]{"tea", "a{b}c", "{", "milk}", "Käse 🧀"}) {
                    right.load(account, 5, 1);
                    String own = gid + account.hashCode();
                    Wish wish = new Wish(account, 2);
                    assertThat(spread.deliver(own, TRY, wish)).as(account).isInstanceOf(Answer.Done.class);
                    assertThat(spread.deliver(own, CONFIRM, wish)).as(account).isInstanceOf(Answer.Done.class);
                    assertThat(node.command("HMGET", "holdfast:{" + account + "}", "free", "held")).isEqualTo("3\n0");
                }
                String id = right.id();
                assertThat(id).matches("[0-9a-f]{16}");
                node.restart();
                awaitCluster(node);
                assertThat(right.id()).isEqualTo(id);
                assertThat(node.command("HMGET", "holdfast:{a{b}c}", "free", "held")).isEqualTo("3\n0");
            } finally {
                cluster.shutdown();
            }
        }
    }
}
