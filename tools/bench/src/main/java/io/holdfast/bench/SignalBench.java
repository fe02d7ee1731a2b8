package io.holdfast.bench;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.api.Action;
import io.holdfast.api.Branch;
import io.holdfast.api.Compensate;
import io.holdfast.api.OngoingException;
import io.holdfast.api.RejectedException;
import io.holdfast.bench.measure.BenchResult;
import io.holdfast.bench.measure.Conditions;
import io.holdfast.bench.measure.Figure;
import io.holdfast.bench.measure.Median;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Workflow;
import io.holdfast.components.HoldfastServer;
import io.holdfast.components.PostgresServer;
import io.holdfast.fence.Fence;
import io.holdfast.fence.FenceSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * The time from sending a signal until the code after the workflow's {@code await} runs. Baseline: the time from one action of a Saga to the
 * next. Both use the Java SDK, with fences on PostgreSQL, and alternate.
 */
final class SignalBench implements Benchmark {

    private static final Duration LIMIT = Duration.ofMinutes(1);
    /** Lets the coordinator receive the response of the call that began the wait. */
    private static final int SETTLE_MILLIS = 3;
    private static final int WARM_UP_FACTOR = 4;

    @Branch("step")
    interface Step {
        @Action
        void run(int number);

        @Compensate
        void revert(int number);
    }

    @Branch("waiter")
    interface Waiter {
        @Action
        void run(int number);

        @Compensate
        void revert(int number);
    }

    /** Both participants. It notes when they run. */
    private static final class Probe {
        private final Semaphore waiting = new Semaphore(0);
        private volatile long fromNanos;
        private volatile long toNanos;

        Step step() {
            return new Step() {
                @Override
                public void run(int number) {
                    fromNanos = toNanos;
                    toNanos = System.nanoTime();
                }

                @Override
                public void revert(int number) {
                    // It has no effect.
                }
            };
        }

        Waiter waiter() {
            return new Waiter() {
                @Override
                public void run(int number) {
                    try {
                        if (Workflow.await("go", Integer.class, LIMIT).isEmpty()) {
                            throw new RejectedException("the signal did not arrive");
                        }
                    } catch (OngoingException suspended) {
                        waiting.release();
                        throw suspended;
                    }
                    toNanos = System.nanoTime();
                }

                @Override
                public void revert(int number) {
                    // It has no effect.
                }
            };
        }

        double stepMicros(Holdfast holdfast, Step step) {
            holdfast.saga().then(step::run, 1).then(step::run, 2).run().get();
            return micros();
        }

        double wakeMicros(Holdfast holdfast, Waiter waiter) throws InterruptedException {
            waiting.drainPermits();
            String gid = holdfast.saga().then(waiter::run, 1).start();
            if (!waiting.tryAcquire(LIMIT.toSeconds(), TimeUnit.SECONDS)) {
                throw new IllegalStateException(
                        "the workflow did not reach its wait within " + LIMIT.toSeconds() + " s");
            }
            Thread.sleep(SETTLE_MILLIS);
            fromNanos = System.nanoTime();
            holdfast.signal(gid, "go", 1);
            holdfast.result(gid, String.class, LIMIT).get();
            return micros();
        }

        private double micros() {
            return (toNanos - fromNanos) / 1_000.0;
        }
    }

    @Override
    public List<BenchResult> run(Run run) throws Exception {
        Conditions conditions = run.conditions();
        String url = PostgresServer.startAttached(run.directory(), "--dynamic_shared_memory_type=mmap").url("postgres");
        try (HoldfastServer server = run.server("signal");
                HikariDataSource pool = new HikariDataSource();
                Holdfast holdfast = Holdfast.connect(Map.of("holdfast.server", server.url().toString()))) {
            pool.setJdbcUrl(url);
            FenceSettings settings = FenceSettings.defaults().withCreate(FenceSettings.Create.ALWAYS);
            Probe probe = new Probe();
            Step step = holdfast.register(Step.class, probe.step(), Fence.local(pool, settings));
            Waiter waiter = holdfast.register(Waiter.class, probe.waiter(), Fence.steps(pool, settings));
            List<Double> steps = new ArrayList<>();
            List<Double> wakes = new ArrayList<>();
            for (long millis : List.of((long) WARM_UP_FACTOR * run.warmUpMillis(), run.seconds() * 1_000L)) {
                steps.clear();
                wakes.clear();
                long end = System.nanoTime() + Duration.ofMillis(millis).toNanos();
                do {
                    steps.add(probe.stepMicros(holdfast, step));
                    wakes.add(probe.wakeMicros(holdfast, waiter));
                } while (System.nanoTime() - end < 0);
            }
            return List.of(BenchResult.ofFigures("signal",
                    new Figure(Median.of(steps), "us", "median time from one action of a Saga to the next"),
                    new Figure(Median.of(wakes), "us", "median time from sending a signal to the end of await"),
                    conditions.ended()).with("samples", wakes.size()));
        }
    }
}
