package io.holdfast.delivery.scaling;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/** Publishes the number of workers that an external autoscaler should run. Only the leader has the series. For one thread. */
public final class ExternalWorkers implements WorkerProvider {

    /** After a restart, workers need up to two seconds to reconnect. A number that omits them would stop them. */
    private static final int SETTLING_SAMPLES = 5;

    private final BooleanSupplier isLeader;
    private final IntSupplier connected;
    private final MultiGauge gauge;
    private final AtomicInteger wanted = new AtomicInteger();
    private int samplesAsLeader;

    public ExternalWorkers(BooleanSupplier isLeader, IntSupplier connected, MeterRegistry registry) {
        this.isLeader = isLeader;
        this.connected = connected;
        this.gauge = MultiGauge.builder("holdfast.workers.wanted")
                .description("Workers that an external autoscaler should run").register(registry);
    }

    @Override
    public OptionalInt inherited() {
        samplesAsLeader = isLeader.getAsBoolean() ? Math.min(SETTLING_SAMPLES, samplesAsLeader + 1) : 0;
        return samplesAsLeader < SETTLING_SAMPLES ? OptionalInt.of(connected.getAsInt()) : OptionalInt.empty();
    }

    @Override
    public void provide(int workers) {
        wanted.set(workers);
        gauge.register(
                samplesAsLeader < SETTLING_SAMPLES ? List.of() : List.of(MultiGauge.Row.of(Tags.empty(), wanted)));
    }

    @Override
    public void close() {
        gauge.register(List.of());
    }
}
