package io.holdfast.delivery.scaling;

import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.admission.settings.ScheduleEntry;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Evaluates the schedule of the current settings. Thread-safe. */
public final class ScalingSchedule {

    private static final Logger LOG = LoggerFactory.getLogger(ScalingSchedule.class);

    private final LiveSettings settings;
    private final InstantSource clock;

    public ScalingSchedule(LiveSettings settings, InstantSource clock) {
        this.settings = settings;
        this.clock = clock;
    }

    /** The minimum number of workers now; 0 if no entry applies. */
    public int workers() {
        return required(null);
    }

    /** Publishes the required instances of each branch, and warns of entries that exceed the maximum number of workers. */
    public void monitor(MeterRegistry registry, int maxWorkers) {
        MultiGauge instances = MultiGauge.builder("holdfast.instances.wanted")
                .description("Instances of a Java service that the schedule requires").register(registry);
        settings.onChange(current -> {
            instances.register(current.schedule().stream().flatMap(entry -> Stream.ofNullable(entry.branch()))
                    .distinct()
                    .map(branch -> MultiGauge.Row.of(Tags.of("branch", branch), () -> required(branch))).toList());
            current.schedule().stream().filter(entry -> entry.branch() == null && entry.count() > maxWorkers)
                    .forEach(entry -> LOG.atWarn().addKeyValue("scheduled", entry.count())
                            .addKeyValue("maximum", maxWorkers)
                            .log("the schedule exceeds the maximum number of workers: raise workers.local.max or workers.elsewhere.most"));
        });
    }

    private int required(@Nullable String branch) {
        Instant now = clock.instant();
        return settings.current().schedule().stream()
                .filter(entry -> Objects.equals(entry.branch(), branch) && entry.isActive(now))
                .mapToInt(ScheduleEntry::count).max().orElse(0);
    }
}
