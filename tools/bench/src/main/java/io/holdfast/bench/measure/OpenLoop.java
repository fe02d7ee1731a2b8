package io.holdfast.bench.measure;

import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** Starts calls at a fixed rate, whether or not earlier ones have returned. Latency counts from the planned start. */
public final class OpenLoop {
    /** Protects this process from a server that neither responds nor refuses. Further calls count as failed. */
    private static final int MAX_OUTSTANDING = 50_000;

    private final Map<Result, Histogram> micros = new EnumMap<>(Result.class);

    /** How a call ended. */
    public enum Result {
        USEFUL, REFUSED, FAILED
    }

    /** Called after each second of load. */
    public interface Observer {
        void after(int seconds) throws IOException;
    }

    public OpenLoop() {
        for (Result result : Result.values()) {
            micros.put(result, new ConcurrentHistogram(2));
        }
    }

    /** Returns when all calls have ended. */
    public void run(int perSecond, int seconds, Supplier<Result> call, Observer observer) throws IOException {
        Semaphore outstanding = new Semaphore(MAX_OUTSTANDING);
        long origin = System.nanoTime();
        for (long i = 1; i <= (long) perSecond * seconds; i++) {
            long planned = origin + i * 1_000_000_000L / perSecond;
            Callers.parkUntil(planned);
            if (outstanding.tryAcquire()) {
                Thread.ofVirtual().start(() -> make(call, planned, outstanding));
            } else {
                micros(Result.FAILED).recordValue(0);
            }
            if (i % perSecond == 0) {
                observer.after((int) (i / perSecond));
            }
        }
        outstanding.acquireUninterruptibly(MAX_OUTSTANDING);
    }

    private void make(Supplier<Result> call, long plannedNanos, Semaphore outstanding) {
        Result result = Result.FAILED;
        try {
            result = call.get();
        } finally {
            micros(result).recordValue((System.nanoTime() - plannedNanos) / 1_000);
            outstanding.release();
        }
    }

    public long count(Result result) {
        return micros(result).getTotalCount();
    }

    public double percentileMicros(Result result, double percentile) {
        return (double) micros(result).getValueAtPercentile(percentile);
    }

    private Histogram micros(Result result) {
        return Objects.requireNonNull(micros.get(result));
    }
}
