package io.holdfast.examples.load;

import io.holdfast.examples.journal.OrderStatus;
import io.holdfast.examples.market.OrderMode;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** Counts and latencies of a running load, for the progress line and the report. Thread-safe. */
public final class LoadStatistics {
    private static final long LONGEST_MICROS = TimeUnit.MINUTES.toMicros(10);
    private static final int DIGITS = 3;

    private final AtomicInteger placed = new AtomicInteger();
    private final AtomicInteger confirmed = new AtomicInteger();
    private final AtomicInteger rejected = new AtomicInteger();
    private final AtomicInteger unknown = new AtomicInteger();
    private final AtomicLong pausedNanos = new AtomicLong();
    private final Histogram tccMicros = new ConcurrentHistogram(LONGEST_MICROS, DIGITS);
    private final Histogram sagaMicros = new ConcurrentHistogram(LONGEST_MICROS, DIGITS);

    void placed() {
        placed.incrementAndGet();
    }

    void responded(OrderMode mode, OrderStatus status, long latencyNanos) {
        counter(status).incrementAndGet();
        long micros = Math.clamp(TimeUnit.NANOSECONDS.toMicros(latencyNanos), 0, LONGEST_MICROS);
        (mode == OrderMode.TCC ? tccMicros : sagaMicros).recordValue(micros);
    }

    /** A client has found out the outcome of its order. */
    void resolved(OrderStatus status) {
        counter(status).incrementAndGet();
        unknown.decrementAndGet();
    }

    void addPause(long nanos) {
        pausedNanos.addAndGet(nanos);
    }

    /** For how long the load has waited for open orders. */
    public Duration paused() {
        return Duration.ofNanos(pausedNanos.get());
    }

    public int placedCount() {
        return placed.get();
    }

    public int confirmedCount() {
        return confirmed.get();
    }

    public int rejectedCount() {
        return rejected.get();
    }

    /** The number of clients that do not know the outcome at present. */
    public int unknownCount() {
        return unknown.get();
    }

    /** The number of orders that were placed and have no outcome yet. */
    public int unfinishedCount() {
        return placed.get() - confirmed.get() - rejected.get() - unknown.get();
    }

    private AtomicInteger counter(OrderStatus status) {
        return switch (status) {
            case CONFIRMED -> confirmed;
            case REJECTED -> rejected;
            case UNKNOWN -> unknown;
        };
    }

    /** Latencies in microseconds, from the planned time of the order until the client saw its outcome. */
    public Histogram latencyMicros(boolean tcc) {
        return tcc ? tccMicros : sagaMicros;
    }
}
