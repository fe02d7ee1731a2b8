package io.holdfast.bench.soak;

import io.holdfast.bench.measure.Callers;
import io.holdfast.bench.wire.DtmWire;
import io.holdfast.bench.wire.Gids;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/**
 * An open loop: each transaction has a planned time, from which its latency counts, so that a hanging server cannot hide the delay. Of a
 * hundred transactions 89 are two-step Sagas without calls (one request each, until the end), ten are TCCs that are begun and aborted, and
 * one is a TCC that an operator settles by hand. So every outcome with its own retention occurs.
 */
final class SoakLoad {

    /** More than a healthy server needs at this rate. */
    private static final int CONNECTIONS = 64;
    private static final int OF = 100;
    private static final int ABORTED_BELOW = 11;
    private static final int TIMEOUT_SECONDS = 3_600;
    private static final int FAILURES_SHOWN = 5;
    private static final long LONGEST_MICROS = TimeUnit.MINUTES.toMicros(10);

    private final InetSocketAddress server;
    private final SoakPlan plan;
    private final Gids gids = new Gids();
    private final AtomicLong next = new AtomicLong();
    private final AtomicLong done = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private final List<String> failures = new ArrayList<>();
    private final Recorder latencyMicros = new Recorder(LONGEST_MICROS, 2);
    private final List<Thread> callers = new ArrayList<>();
    private long beginNanos;

    SoakLoad(InetSocketAddress server, SoakPlan plan) {
        this.server = server;
        this.plan = plan;
    }

    void start() {
        beginNanos = System.nanoTime();
        for (int i = 0; i < CONNECTIONS; i++) {
            callers.add(Thread.ofVirtual().start(this::call));
        }
    }

    /** Waits until every transaction has been answered or has failed. */
    void awaitEnd() throws InterruptedException {
        for (Thread caller : callers) {
            caller.join();
        }
    }

    private void call() {
        Connection connection = new Connection();
        for (long slot = next.getAndIncrement(); slot < plan.transactions(); slot = next.getAndIncrement()) {
            long due = beginNanos + slot * TimeUnit.SECONDS.toNanos(1) / plan.perSecond();
            Callers.parkUntil(due);
            try {
                connection.run(slot);
                done.incrementAndGet();
                latencyMicros.recordValue(Math.min(LONGEST_MICROS, (System.nanoTime() - due) / 1_000));
            } catch (IOException e) {
                connection.close();
                noteFailure(slot, e);
            }
        }
        connection.close();
    }

    private void noteFailure(long slot, IOException failure) {
        failed.incrementAndGet();
        synchronized (failures) {
            if (failures.size() < FAILURES_SHOWN) {
                failures.add("transaction " + slot + ": " + failure.getMessage());
            }
        }
    }

    /** Seconds since the beginning. */
    double seconds() {
        return (System.nanoTime() - beginNanos) / 1e9;
    }

    long done() {
        return done.get();
    }

    long failed() {
        return failed.get();
    }

    /** The first failures, in words. */
    List<String> failures() {
        synchronized (failures) {
            return List.copyOf(failures);
        }
    }

    /** The latencies since the last call of this method. */
    Histogram latencyMicros() {
        return latencyMicros.getIntervalHistogram();
    }

    /** The connection of one caller; reopened after a failure. */
    private final class Connection {
        private @Nullable DtmWire wire;

        void run(long slot) throws IOException {
            if (wire == null) {
                wire = new DtmWire(server);
            }
            String gid = gids.next();
            long kind = slot % OF;
            if (kind >= ABORTED_BELOW) {
                wire.sagaWithoutCalls(gid);
                return;
            }
            wire.prepareTcc(gid, TIMEOUT_SECONDS);
            if (kind == 0) {
                wire.forceStop(gid);
            } else {
                wire.abortTcc(gid);
            }
        }

        void close() {
            try {
                if (wire != null) {
                    wire.close();
                }
            } catch (IOException e) {
                // A failed close has no consequences.
            }
            wire = null;
        }
    }
}
