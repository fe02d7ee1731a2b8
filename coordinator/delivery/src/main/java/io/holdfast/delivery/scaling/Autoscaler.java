package io.holdfast.delivery.scaling;

import io.holdfast.delivery.stream.WorkerFigures;
import io.holdfast.delivery.worker.WorkerPool;
import java.util.OptionalInt;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the load once a second, and keeps as many workers running as the rule demands. */
public final class Autoscaler implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Autoscaler.class);
    private static final long LOOK_MILLIS = 1_000;
    /** Time for a stopping worker to finish its calls, and for the provider to stop the worker. */
    private static final long CLOSE_MILLIS = 30_000;

    private final WorkerPool pool;
    private final Supplier<OptionalInt> waiting;
    private final IntSupplier scheduled;
    private final ScalingRule rule;
    private final WorkerProvider provider;
    private final ScheduledExecutorService looks = Executors
            .newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().name("holdfast-scaling").factory());

    /**
     * @param waiting  how many calls wait for a free slot; empty if unknown
     * @param scheduled the minimum that the schedule currently requires
     * @param provider starts and stops the workers; closed with this object
     */
    public Autoscaler(WorkerPool pool, Supplier<OptionalInt> waiting, IntSupplier scheduled, ScalingRule rule,
            WorkerProvider provider) {
        this.pool = pool;
        this.waiting = waiting;
        this.scheduled = scheduled;
        this.rule = rule;
        this.provider = provider;
    }

    public void start() {
        var unused = looks.scheduleWithFixedDelay(this::look, 0, LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void look() {
        try {
            long now = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
            provider.inherited().ifPresent(workers -> rule.adopt(now, workers));
            int before = rule.wanted();
            rule.schedule(now, scheduled.getAsInt());
            OptionalInt seen = waiting.get();
            if (seen.isEmpty()) {
                // Without a figure the number stays the same; dead workers are still replaced.
                provider.provide(rule.wanted());
                return;
            }
            int waits = seen.getAsInt();
            double load = pool.workers().stream().mapToDouble(WorkerFigures::cpuLoad).filter(known -> known >= 0)
                    .average().orElse(-1);
            rule.see(new ScalingRule.Sample(now, waits, load));
            if (rule.wanted() != before) {
                LOG.atInfo().addKeyValue("workers", rule.wanted()).addKeyValue("before", before)
                        .addKeyValue("waitingCalls", waits).addKeyValue("cpuLoad", load)
                        .log(rule.wanted() > before ? "scaling workers up" : "scaling workers down");
            }
            provider.provide(rule.wanted());
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.atError().setCause(e).log("the worker scaling check failed");
        }
    }

    @Override
    public void close() {
        looks.shutdownNow();
        try {
            if (!looks.awaitTermination(CLOSE_MILLIS, TimeUnit.MILLISECONDS)) {
                LOG.warn("cannot stop the workers: they will exit with this process");
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        provider.close();
    }
}
