package io.holdfast.node.engine;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Measures how long entries of the log take to become durable. Thread-safe. */
final class AppendTimer implements MeterBinder {

    private static final Duration[] BOUNDS = {Duration.ofMillis(1), Duration.ofMillis(2), Duration.ofMillis(5),
            Duration.ofMillis(10), Duration.ofMillis(20), Duration.ofMillis(50), Duration.ofMillis(100),
            Duration.ofMillis(200), Duration.ofMillis(500), Duration.ofSeconds(1), Duration.ofSeconds(5)};

    private volatile @Nullable Timer timer;

    @Override
    public void bindTo(MeterRegistry registry) {
        timer = Timer.builder("holdfast.log.append").description("Time to write and sync one log entry")
                .serviceLevelObjectives(BOUNDS).register(registry);
    }

    /** Records that an entry which was begun at {@code beganNanos} is durable. */
    void durable(long beganNanos) {
        Timer to = timer;
        if (to != null) {
            to.record(System.nanoTime() - beganNanos, TimeUnit.NANOSECONDS);
        }
    }
}
