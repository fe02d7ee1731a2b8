package io.holdfast.examples.load;

import io.holdfast.examples.fault.FaultPlan;
import io.holdfast.examples.gateway.Backoff;
import io.holdfast.examples.market.Market;
import io.holdfast.examples.market.OrderRequest;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/**
 * Makes all processes load their classes and compile the important code before the measurement: an open loop would otherwise build a queue
 * in front of cold virtual machines. The buyers have no money, so every order is rejected and leaves no effect. Most requests are refused
 * by the gateway itself, because refusals must be fast when the gateway is at capacity.
 */
public final class WarmUp {
    private static final int AT_ONCE = 4;
    /** Enough for the compilers of the gateway and of this process; takes some seconds on a slow machine. */
    private static final int REFUSALS = 3_000;
    private static final int END_SECONDS = 30;
    private static final long FIRST_PAUSE_MILLIS = 20;
    private static final long LONGEST_PAUSE_MILLIS = 500;

    private final Market market;
    private final GatewayClient gateway;

    public WarmUp(Market market, GatewayClient gateway) {
        this.market = market;
        this.gateway = gateway;
    }

    /**
     * Places the orders and waits until they are rejected; {@link FaultPlan#UNDISTURBED} protects their calls from faults.
     *
     * @return the orders per second of the second half, which runs on warm code
     */
    public double run() {
        int half = Market.UNFUNDED_ORDERS / 2;
        inParallel(half, i -> place(market.unfundedOrder(i)));
        inParallel(REFUSALS, i -> beRefused(market.impossibleOrder(i)));
        long startedAtNanos = System.nanoTime();
        inParallel(half, i -> place(market.unfundedOrder(half + i)));
        return (double) TimeUnit.SECONDS.toNanos(half) / (System.nanoTime() - startedAtNanos);
    }

    private static void inParallel(int count, IntConsumer work) {
        try (ExecutorService clients = Executors.newFixedThreadPool(AT_ONCE)) {
            for (int i = 0; i < count; i++) {
                int index = i;
                clients.execute(() -> work.accept(index));
            }
        }
    }

    private void beRefused(OrderRequest order) {
        try {
            gateway.place(order);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void place(OrderRequest order) {
        try {
            Backoff backoff = new Backoff(FIRST_PAUSE_MILLIS, LONGEST_PAUSE_MILLIS, END_SECONDS);
            while (!(gateway.place(order) instanceof Answer.Known) && backoff.pause()) {
                // sent again after each pause
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
