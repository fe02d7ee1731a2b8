package driver;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Writers that each run one transaction after another, and repeat a failed one until it commits. */
final class Load {

    private final Callable<?> transaction;
    private final long endNanos;
    private final AtomicInteger failures = new AtomicInteger();

    private Load(Callable<?> transaction, long endNanos) {
        this.transaction = transaction;
        this.endNanos = endNanos;
    }

    /** Returns the fields of the test's {@code Measurement} as JSON. */
    static String measure(int writers, int seconds, Callable<?> transaction) throws Exception {
        long startNanos = System.nanoTime();
        Load load = new Load(transaction, startNanos + TimeUnit.SECONDS.toNanos(seconds));
        List<Long> latencies = new ArrayList<>();
        int fewestCommits = Integer.MAX_VALUE;
        ExecutorService threads = Executors.newFixedThreadPool(writers);
        try {
            for (Future<List<Long>> writer : threads
                    .invokeAll(Collections.<Callable<List<Long>>>nCopies(writers, load::write))) {
                latencies.addAll(writer.get());
                fewestCommits = Math.min(fewestCommits, writer.get().size());
            }
        } finally {
            threads.shutdown();
        }
        double elapsedSeconds = (System.nanoTime() - startNanos) / 1e9;
        Collections.sort(latencies);
        return JsonNodeFactory.instance.objectNode().put("seconds", elapsedSeconds).put("commits", latencies.size())
                .put("failures", load.failures.get()).put("fewestCommits", fewestCommits)
                .put("p50Millis", millisAt(latencies, 0.5)).put("p99Millis", millisAt(latencies, 0.99))
                .put("maxMillis", millisAt(latencies, 1)).toString();
    }

    private static double millisAt(List<Long> sortedNanos, double quantile) {
        return sortedNanos.get((int) Math.ceil(quantile * sortedNanos.size()) - 1) / 1e6;
    }

    private List<Long> write() {
        List<Long> latencies = new ArrayList<>();
        for (long startNanos = System.nanoTime(); startNanos - endNanos < 0; startNanos = System.nanoTime()) {
            while (!commits()) {
                failures.incrementAndGet();
            }
            latencies.add(System.nanoTime() - startNanos);
        }
        return latencies;
    }

    private boolean commits() {
        try {
            transaction.call();
            return true;
        } catch (Exception e) {
            return false;
        }
    }
}
