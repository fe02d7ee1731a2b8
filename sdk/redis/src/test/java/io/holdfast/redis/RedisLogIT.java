package io.holdfast.redis;

import static io.holdfast.api.Operation.ACTION;
import static io.holdfast.api.Operation.CANCEL;
import static io.holdfast.api.Operation.COMPENSATE;
import static io.holdfast.api.Operation.CONFIRM;
import static io.holdfast.api.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.Operation;
import io.holdfast.client.internal.link.Answer;
import io.holdfast.redis.Shelf.Wish;
import io.holdfast.redis.internal.ChangeLog;
import io.holdfast.testkit.component.RedisServer;
import io.lettuce.core.RedisClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A Redis that stores nothing, beside a log that has everything. */
class RedisLogIT {
    private static final int THREADS = 16;
    private static final int KILLS = Integer.getInteger("holdfast.kills", 2);
    private static final int ORDERS_BETWEEN_KILLS = 100;
    private static final int PLENTY = 1_000_000;
    private static final int FEW = 100;
    private static final long PATIENCE_SECONDS = 120;
    private static final Wish ONE = new Wish("tea", 1);

    @TempDir
    private Path temporary;
    private Path folder;
    private RedisServer server;
    private RedisClient client;
    private RedisFence fence;
    private Shelf shelf;

    @BeforeEach
    void open() throws Exception {
        RedisServer.require();
        folder = temporary.resolve("log");
        server = RedisServer.start();
        client = RedisClient.create("redis://127.0.0.1:" + server.port());
        begin(folder);
    }

    private void begin(@Nullable Path log) {
        fence = new RedisFence(client, log);
        shelf = Shelf.of(fence);
    }

    private void end() {
        shelf.close();
        fence.close();
    }

    @AfterEach
    void close() {
        end();
        client.shutdown();
        server.close();
    }

    private String amounts(String item) throws Exception {
        return server.command("HMGET", "holdfast:{" + item + "}", "free", "held");
    }

    private boolean isDone(String gid, Operation operation, Wish wish) {
        return shelf.deliver(gid, operation, wish) instanceof Answer.Done;
    }

    @Test
    @Tag("extended")
    void amountsAreRightAfterRedisWasKilledUnderLoad() throws Exception {
        fence.load("tea", PLENTY, 1);
        fence.load("caviar", FEW, 1);
        AtomicInteger orders = new AtomicInteger();
        AtomicInteger killed = new AtomicInteger();
        AtomicLong tea = new AtomicLong();
        AtomicLong caviar = new AtomicLong();
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            List<Future<?>> buyers = new ArrayList<>();
            for (int i = 0; i < THREADS; i++) {
                buyers.add(threads.submit(() -> {
                    while (killed.get() < KILLS || orders.get() < ORDERS_BETWEEN_KILLS * (KILLS + 1)) {
                        int order = orders.getAndIncrement();
                        Wish wish = order % 4 == 0 ? new Wish("caviar", 1) : new Wish("tea", 1 + order % 3);
                        if (buy("order-" + order, wish, order % 5 != 0)) {
                            (wish.item().equals("tea") ? tea : caviar).addAndGet(wish.pieces());
                        }
                    }
                    return null;
                }));
            }
            for (int i = 1; i <= KILLS; i++) {
                awaitOrders(orders, ORDERS_BETWEEN_KILLS * i);
                server.restart();
                killed.incrementAndGet();
            }
            for (Future<?> buyer : buyers) {
                buyer.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
            }
        } finally {
            threads.shutdownNow();
        }
        assertThat(tea).hasPositiveValue();
        assertThat(amounts("tea")).isEqualTo(PLENTY - tea.get() + "\n0");
        assertThat(amounts("caviar")).isEqualTo(FEW - caviar.get() + "\n0");
        assertThat(caviar.get()).as("never more than there was").isLessThanOrEqualTo(FEW);
    }

    private static void awaitOrders(AtomicInteger orders, int number) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        while (orders.get() < number) {
            assertThat(System.nanoTime()).as("the load goes on").isLessThan(deadline);
            Thread.onSpinWait();
        }
    }

    /** As the coordinator does it: a Try without a good answer is cancelled, and the decision is delivered until it is done. */
    private boolean buy(String gid, Wish wish, boolean confirms) {
        boolean isBought = isDone(gid, TRY, wish) && confirms;
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        Answer last = shelf.deliverUntilDone(gid, "01", isBought ? CONFIRM : CANCEL, wish);
        while (!(last instanceof Answer.Done)) {
            assertThat(System.nanoTime()).as("%s of %s: %s", isBought, gid, last).isLessThan(deadline);
            last = shelf.deliverUntilDone(gid, "01", isBought ? CONFIRM : CANCEL, wish);
        }
        return isBought;
    }

    @Test
    void aNewProcessFindsWhatTheOneThatDiedHasWritten() throws Exception {
        fence.load("tea", 10, 1);
        String id = fence.id();
        assertThat(isDone("open", TRY, ONE)).isTrue();
        assertThat(isDone("confirmed", TRY, ONE)).isTrue();
        assertThat(isDone("confirmed", CONFIRM, ONE)).isTrue();
        assertThat(isDone("never", CANCEL, ONE)).isTrue();
        assertThat(isDone("sold", ACTION, ONE)).isTrue();
        // What a process leaves that ends while it writes.
        Path left = copy();
        Files.writeString(last(left), "1234abcdHOLD\tte", StandardOpenOption.APPEND);
        end();
        server.restart();
        begin(left);

        assertThat(fence.id()).isEqualTo(id);
        fence.load("tea", 10, 1);
        assertThat(amounts("tea")).isEqualTo("7\n1");
        assertThat(isDone("never", TRY, ONE)).as("a Try after its Cancel").isFalse();
        assertThat(isDone("confirmed", CONFIRM, ONE)).isTrue();
        assertThat(isDone("open", CONFIRM, ONE)).isTrue();
        assertThat(isDone("sold", COMPENSATE, ONE)).isTrue();
        assertThat(isDone("sold", COMPENSATE, ONE)).isTrue();
        assertThat(amounts("tea")).isEqualTo("8\n0");
        server.restart();
        assertThat(isDone("last", TRY, ONE)).isTrue();
        assertThat(amounts("tea")).isEqualTo("7\n1");
    }

    private Path copy() throws IOException {
        Path copy = Files.createDirectory(temporary.resolve("copy"));
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(folder.relativize(file)));
            }
        }
        return copy;
    }

    private static Path last(Path log) throws IOException {
        try (Stream<Path> files = Files.list(log)) {
            return files.filter(file -> file.toString().contains("changes")).max(Path::compareTo).orElseThrow();
        }
    }

    @Test
    void damageIsNamed() throws Exception {
        fence.load("tea", 10, 1);
        isDone("g", TRY, ONE);
        Path left = copy();
        byte[] bytes = Files.readAllBytes(last(left));
        bytes[bytes.length / 2] ^= 1;
        Files.write(last(left), bytes);
        assertThatThrownBy(() -> new RedisFence(client, left)).hasMessageContaining(last(left).toString())
                .hasMessageContaining("damaged");
    }

    @Test
    void smallFilesKeepWhatIsOpen() throws Exception {
        end();
        ChangeLog small = ChangeLog.open(temporary.resolve("small"), 1_000);
        begin(temporary.resolve("small"));
        fence.load("tea", 1_000, 1);
        assertThat(isDone("open", TRY, ONE)).isTrue();
        for (int i = 0; i < 100; i++) {
            assertThat(isDone("g" + i, TRY, ONE)).isTrue();
            assertThat(isDone("g" + i, i % 2 == 0 ? CONFIRM : CANCEL, ONE)).isTrue();
        }
        try (Stream<Path> files = Files.list(temporary.resolve("small"))) {
            assertThat(files.filter(file -> file.toString().contains("changes"))).hasSize(2);
        }
        server.restart();
        assertThat(isDone("g99", TRY, ONE)).as("a Try after its Cancel").isFalse();
        assertThat(isDone("open", CONFIRM, ONE)).isTrue();
        assertThat(amounts("tea")).isEqualTo("949\n0");
        small.close();
    }

    @Test
    void whatCannotBeLoggedIsNotDone() throws Exception {
        end();
        Path gone = temporary.resolve("gone");
        ChangeLog small = ChangeLog.open(gone, 1);
        begin(gone);
        fence.load("tea", 10, 1);
        try (Stream<Path> files = Files.list(gone)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        Files.delete(gone);
        int held = 0;
        while (isDone("g" + held, TRY, ONE)) {
            held++;
        }
        assertThat(held).isLessThan(10);
        assertThat(amounts("tea")).isEqualTo(10 - held + "\n" + held);
        small.close();
    }

    @Test
    void anAccountThatWasThereBeforeTheLogIsInIt() throws Exception {
        end();
        begin(null);
        fence.load("tea", 10, 1);
        assertThat(isDone("open", TRY, ONE)).isTrue();
        end();
        begin(folder);
        assertThat(isDone("next", TRY, ONE)).isTrue();
        server.restart();
        assertThat(isDone("next", CONFIRM, ONE)).isTrue();
        assertThat(amounts("tea")).isEqualTo("8\n1");
    }

    @Test
    void theInstanceThatComesLastHasTheAccountAndTheOtherIsTold() throws Exception {
        fence.load("tea", 10, 1);
        assertThat(isDone("open", TRY, ONE)).isTrue();
        try (RedisFence next = new RedisFence(client, temporary.resolve("next")); Shelf nextShelf = Shelf.of(next)) {
            assertThat(nextShelf.deliver("second", TRY, ONE)).isInstanceOf(Answer.Done.class);
            assertThat(shelf.deliver("third", TRY, ONE)).asString().contains("another instance has taken over");
            assertThat(nextShelf.deliver("open", CONFIRM, ONE)).isInstanceOf(Answer.Done.class);
            server.restart();
            assertThat(nextShelf.deliver("second", CONFIRM, ONE)).isInstanceOf(Answer.Done.class);
            assertThat(amounts("tea")).isEqualTo("8\n0");
        }
    }

    @Test
    void aRedisThatWasEmptiedWithoutARestartGetsItsAccountsBack() throws Exception {
        fence.load("tea", 10, 1);
        assertThat(isDone("open", TRY, ONE)).isTrue();
        server.command("FLUSHALL");
        assertThat(isDone("next", TRY, ONE)).isTrue();
        assertThat(amounts("tea")).isEqualTo("8\n2");
        server.command("FLUSHALL");
        assertThat(isDone("open", CANCEL, ONE)).isTrue();
        assertThat(isDone("next", CONFIRM, ONE)).isTrue();
        assertThat(amounts("tea")).isEqualTo("9\n0");
    }

    @Test
    void anInterruptedThreadDoesNotCloseTheLog() throws Exception {
        fence.load("tea", 10, 1);
        Thread.currentThread().interrupt();
        try {
            shelf.deliver("interrupted", "01", TRY, ONE, Duration.ofMillis(200));
        } finally {
            Thread.interrupted();
        }
        assertThat(shelf.deliverUntilDone("interrupted", "01", CANCEL, ONE)).isInstanceOf(Answer.Done.class);
        assertThat(isDone("next", TRY, ONE)).isTrue();
        assertThat(amounts("tea")).isEqualTo("9\n1");
    }
}
