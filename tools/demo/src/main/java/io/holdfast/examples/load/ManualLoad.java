package io.holdfast.examples.load;

import io.holdfast.examples.journal.JournalWriter;
import io.holdfast.examples.market.Market;
import io.holdfast.examples.market.OrderRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Places additional orders after the run, at a rate that may change every second. For one thread. */
public final class ManualLoad implements AutoCloseable {
    /** Limits the disk space that a forgotten demo uses. */
    public static final int MAX_ORDERS = 500_000;

    private final Market market;
    private final Client client;
    private final ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor();
    private final List<Future<?>> open = new ArrayList<>();
    private int placed;

    public ManualLoad(Market market, GatewayClient gateway, JournalWriter journal) {
        this.market = market;
        this.client = new Client(market.catalogue(), gateway, journal, new LoadStatistics(), sentAtNanos -> {
        });
    }

    /** Places an order, and waits for its outcome. */
    public void place(OrderRequest order) throws InterruptedException {
        client.buy(order, System.nanoTime());
    }

    /** Spreads orders over the next second, without waiting for their outcomes. */
    public void placeForOneSecond(int orders) throws InterruptedException {
        long startedAtNanos = System.nanoTime();
        for (int i = 1; i <= orders && !isExhausted(); i++) {
            OrderRequest order = market.additionalOrder(placed++);
            open.add(clients.submit(() -> {
                place(order);
                return null;
            }));
            TimeUnit.NANOSECONDS.sleep(startedAtNanos + TimeUnit.SECONDS.toNanos(i) / orders - System.nanoTime());
        }
        open.removeIf(ManualLoad::hasEnded);
    }

    public boolean isExhausted() {
        return placed >= MAX_ORDERS;
    }

    /** Whether every client knows its outcome or has given up. */
    public boolean isIdle() {
        return open.stream().allMatch(ManualLoad::hasEnded);
    }

    private static boolean hasEnded(Future<?> order) {
        Future.State state = order.state();
        if (state == Future.State.FAILED) {
            throw new IllegalStateException("a client failed", order.exceptionNow());
        }
        return state != Future.State.RUNNING;
    }

    @Override
    public void close() {
        clients.shutdownNow();
    }
}
