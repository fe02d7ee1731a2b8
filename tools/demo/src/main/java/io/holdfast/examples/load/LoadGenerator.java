package io.holdfast.examples.load;

import io.holdfast.examples.journal.JournalWriter;
import io.holdfast.examples.market.Market;
import io.holdfast.examples.market.OrderRequest;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Places orders at a fixed rate, regardless of earlier answers (open loop), so that a slow coordinator cannot slow down its own
 * measurement, unless {@link #pauseAt} sets a limit. {@link #run()} is for one thread, the other methods are thread-safe.
 */
public final class LoadGenerator {
    private static final long LONGEST_PARK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Market market;
    private final Client client;
    private final LoadStatistics statistics;
    private final int orders;
    private final long intervalNanos;
    private final AtomicInteger begun = new AtomicInteger();
    private final AtomicInteger open = new AtomicInteger();
    private final AtomicInteger releasedUpTo = new AtomicInteger();
    private final AtomicInteger heldBack = new AtomicInteger();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private volatile int maxOpen = Integer.MAX_VALUE;

    /**
     * @param watch         receives the {@link System#nanoTime} at which each confirmed order was first sent
     * @param orders        how many orders to place
     * @param ratePerSecond the number of orders per second
     */
    public LoadGenerator(Market market, GatewayClient gateway, JournalWriter journal, LoadStatistics statistics,
            LongConsumer watch,
            int orders, int ratePerSecond) {
        this.market = market;
        this.client = new Client(market.catalogue(), gateway, journal, statistics, watch);
        this.statistics = statistics;
        this.orders = orders;
        this.intervalNanos = TimeUnit.SECONDS.toNanos(1) / ratePerSecond;
    }

    /** Places all orders. Returns when every client knows the outcome of its order, or has given up. */
    public void run() throws InterruptedException {
        long startedAtNanos = System.nanoTime();
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < orders && failure.get() == null; i++) {
                OrderRequest order = market.order(i);
                long dueAtNanos = awaitTurn(i, startedAtNanos + i * intervalNanos);
                long pausedNanos = awaitCapacity(i);
                startedAtNanos += pausedNanos;
                begun.set(i + 1);
                open.incrementAndGet();
                clients.execute(() -> place(order, dueAtNanos + pausedNanos));
            }
        }
        Throwable first = failure.get();
        if (first != null) {
            throw new IllegalStateException("a client of the load generator failed", first);
        }
    }

    /** Postpones all further orders while so many clients wait for an outcome. {@link #placeAtOnce} ignores the limit. */
    public void pauseAt(int openOrders) {
        maxOpen = openOrders;
    }

    /**
     * Holds back the last orders for {@link #placeAtOnce}: on a slow machine none would be left otherwise. The caller must call
     * {@link #holdBackNone()} in the end. At most half of all orders are held back.
     */
    public void holdBack(int count) {
        heldBack.set(Math.min(count, orders / 2));
    }

    /** Releases the held-back orders; those that are due are placed at once. */
    public void holdBackNone() {
        heldBack.set(0);
    }

    /** Places the next orders at once instead of one by one; later ones keep their planned time. */
    public void placeAtOnce(int count) {
        heldBack.updateAndGet(kept -> Math.max(0, kept - count));
        releasedUpTo.set(begun.get() + count);
    }

    /** Returns when the order may be placed, with the time from which its latency counts. */
    private long awaitTurn(int index, long dueAtNanos) throws InterruptedException {
        boolean wasKept = false;
        while (true) {
            long now = System.nanoTime();
            boolean isReleased = index < releasedUpTo.get();
            boolean isKept = !isReleased && index >= orders - heldBack.get();
            wasKept |= isKept;
            if (now - dueAtNanos >= 0 && !isKept) {
                return wasKept ? now : dueAtNanos;
            }
            if (isReleased) {
                return now;
            }
            LockSupport.parkNanos(isKept ? LONGEST_PARK_NANOS : Math.min(dueAtNanos - now, LONGEST_PARK_NANOS));
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        }
    }

    /** Returns the nanoseconds that the order had to wait. */
    private long awaitCapacity(int index) throws InterruptedException {
        long pausedNanos = 0;
        while (open.get() >= maxOpen && index >= releasedUpTo.get()) {
            long beforeNanos = System.nanoTime();
            TimeUnit.NANOSECONDS.sleep(LONGEST_PARK_NANOS);
            long sleptNanos = System.nanoTime() - beforeNanos;
            statistics.addPause(sleptNanos);
            pausedNanos += sleptNanos;
        }
        return pausedNanos;
    }

    private void place(OrderRequest order, long dueAtNanos) {
        try {
            client.buy(order, dueAtNanos);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            failure.compareAndSet(null, e);
        } catch (RuntimeException e) {
            failure.compareAndSet(null, e);
        } finally {
            open.decrementAndGet();
        }
    }
}
