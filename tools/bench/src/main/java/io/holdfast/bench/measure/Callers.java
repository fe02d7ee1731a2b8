package io.holdfast.bench.measure;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;

/** A closed loop: a number of threads, virtual by default, each of which makes one call after the other. */
public final class Callers {

    private static final long LONGEST_MICROS = 60_000_000L;

    /** One call. It returns when it is answered, and its effect is durable then. */
    public interface Call {
        void make(int caller, long round) throws Exception;
    }

    /**
     * The plan of a measurement.
     *
     * @param callers      simultaneous callers
     * @param warmUpMillis calls that begin in this time do not count
     * @param millis       duration of the measurement
     * @param periodMillis of each caller from one call to the next; the callers are spread over it; 0 to call without a pause
     */
    public record Plan(int callers, int warmUpMillis, int millis, int periodMillis) {

        /** Without pauses. */
        public Plan(int callers, int warmUpMillis, int millis) {
            this(callers, warmUpMillis, millis, 0);
        }
    }

    private Callers() {
    }

    /**
     * Warms up, then measures for a while.
     *
     * @throws IllegalStateException if a call failed, with the first failure as its cause
     */
    public static Measured run(Plan plan, CpuTime cpu, Call call) throws InterruptedException, IOException {
        return run(plan, Thread.ofVirtual(), cpu, call);
    }

    /** The same on the given kind of threads. */
    public static Measured run(Plan plan, Thread.Builder threads, CpuTime cpu, Call call)
            throws InterruptedException, IOException {
        long started = System.nanoTime();
        long begin = started + plan.warmUpMillis * 1_000_000L;
        long end = begin + plan.millis * 1_000_000L;
        List<Histogram> histograms = new ArrayList<>();
        List<Throwable> failures = new ArrayList<>();
        CountDownLatch done = new CountDownLatch(plan.callers);
        for (int i = 0; i < plan.callers; i++) {
            Histogram histogram = new Histogram(LONGEST_MICROS, 2);
            histograms.add(histogram);
            int caller = i;
            threads.start(() -> {
                try {
                    long periodNanos = plan.periodMillis * 1_000_000L;
                    loop(caller, new Times(started + periodNanos / plan.callers * caller, periodNanos), begin, end,
                            histogram, call);
                } catch (Throwable failure) {
                    synchronized (failures) {
                        failures.add(failure);
                    }
                } finally {
                    done.countDown();
                }
            });
        }
        parkUntil(begin);
        long cpuBefore = cpu.nanos();
        parkUntil(end);
        long cpuNanos = cpu.nanos() - cpuBefore;
        done.await();
        synchronized (failures) {
            if (!failures.isEmpty()) {
                Throwable first = failures.getFirst();
                throw new IllegalStateException("a caller failed: " + first.getMessage(), first);
            }
        }
        return measured(plan, histograms, cpuNanos);
    }

    private static Measured measured(Plan plan, List<Histogram> histograms, long cpuNanos) {
        Histogram all = new Histogram(LONGEST_MICROS, 2);
        histograms.forEach(all::add);
        long calls = all.getTotalCount();
        return new Measured(calls * 1_000.0 / plan.millis, all.getValueAtPercentile(50), all.getValueAtPercentile(99),
                all.getValueAtPercentile(99.9), cpuNanos / 1_000.0 / Math.max(1, calls));
    }

    /** Parks until a moment of {@link System#nanoTime}. */
    public static void parkUntil(long nanoTime) {
        for (long left = nanoTime - System.nanoTime(); left > 0; left = nanoTime - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }

    /**
     * When a caller calls. A late answer does not move the later calls: otherwise the callers that one pause of the machine delays would
     * call together from then on, and measure each other.
     */
    private record Times(long firstNanos, long periodNanos) {
        void await(long round) {
            if (periodNanos > 0) {
                parkUntil(firstNanos + round * periodNanos);
            }
        }
    }

    private static void loop(int caller, Times times, long begin, long end, Histogram histogram, Call call)
            throws Exception {
        for (long round = 0;; round++) {
            times.await(round);
            long start = System.nanoTime();
            if (start >= end) {
                return;
            }
            call.make(caller, round);
            long stop = System.nanoTime();
            if (start >= begin && stop <= end) {
                histogram.recordValue(Math.min(LONGEST_MICROS, (stop - start) / 1_000));
            }
        }
    }
}
