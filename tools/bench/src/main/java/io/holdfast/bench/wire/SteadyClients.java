package io.holdfast.bench.wire;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;

/** One HTTP client for each of several nodes. It submits Sagas one after another, and never retries. Thread-safe. */
public final class SteadyClients implements AutoCloseable {
    private static final long RECONNECT_NANOS = Duration.ofMillis(5).toNanos();

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Gids gids = new Gids();
    private volatile boolean isClosed;
    private long lastSuccessNanos = System.nanoTime();
    private long longestPauseNanos;
    private long requests;
    private long failures;

    /** @param longestPause the longest time in which no client had a success */
    public record Period(Duration longestPause, long requests, long failures) {}

    public SteadyClients(List<InetSocketAddress> nodes) {
        nodes.forEach(node -> threads.execute(() -> submitUntilClosed(node)));
    }

    private void submitUntilClosed(InetSocketAddress node) {
        while (!isClosed) {
            try (DtmWire wire = new DtmWire(node)) {
                while (!isClosed) {
                    wire.sagaWithoutCalls(gids.next());
                    succeeded();
                }
            } catch (IOException e) {
                failed();
                LockSupport.parkNanos(RECONNECT_NANOS);
            }
        }
    }

    private synchronized void succeeded() {
        long now = System.nanoTime();
        longestPauseNanos = Math.max(longestPauseNanos, now - lastSuccessNanos);
        lastSuccessNanos = now;
        requests++;
    }

    private synchronized void failed() {
        requests++;
        failures++;
    }

    /** Returns the figures since the previous call. A pause that has not ended yet counts too. */
    public synchronized Period endPeriod() {
        Period period = new Period(Duration.ofNanos(Math.max(longestPauseNanos, System.nanoTime() - lastSuccessNanos)),
                requests, failures);
        longestPauseNanos = 0;
        requests = 0;
        failures = 0;
        return period;
    }

    @Override
    public void close() {
        isClosed = true;
        threads.close();
    }
}
