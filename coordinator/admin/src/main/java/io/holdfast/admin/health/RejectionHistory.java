package io.holdfast.admin.health;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** Samples the rejection counters to tell for how long they have been rising. Thread-safe. */
public final class RejectionHistory {

    /** The key for rejections of any cause. The others are names of flow rules, which contain slashes. */
    static final String SERVER = "server";
    static final Duration INTERVAL = Duration.ofSeconds(10);
    /** A pause of this length ends a period of rejections. */
    private static final long PAUSE_NANOS = Duration.ofSeconds(30).toNanos();

    private final MeterRegistry meters;
    private final Map<String, Period> periods = new HashMap<>();
    private Map<String, Double> previous = Map.of();

    private record Period(long firstNanos, long lastNanos) {}

    RejectionHistory(MeterRegistry meters) {
        this.meters = meters;
    }

    /** Takes a sample, and returns the length of each period that still lasts. */
    synchronized Map<String, Duration> sample(long nowNanos) {
        Map<String, Double> counts = new HashMap<>();
        meters.find("holdfast.rule.begins").tag("result", "refused").counters()
                .forEach(counter -> counts.put(String.valueOf(counter.getId().getTag("rule")), counter.count()));
        counts.put(SERVER, (double) rejectedRequests(meters));
        periods.keySet().retainAll(counts.keySet());
        periods.values().removeIf(period -> nowNanos - period.lastNanos() > PAUSE_NANOS);
        counts.forEach((key, count) -> {
            if (count > previous.getOrDefault(key, 0.0)) {
                periods.merge(key, new Period(nowNanos, nowNanos), (old, _) -> new Period(old.firstNanos(), nowNanos));
            }
        });
        previous = counts;
        Map<String, Duration> lengths = new HashMap<>();
        periods.forEach((key, period) -> lengths.put(key, Duration.ofNanos(period.lastNanos() - period.firstNanos())));
        return lengths;
    }

    /** The HTTP requests and gRPC calls that were rejected since the start because a limit was reached. */
    public static long rejectedRequests(MeterRegistry meters) {
        return Stream.of(meters.find("holdfast.http.request").tag("status", "429"),
                meters.find("holdfast.grpc.request").tag("status", "RESOURCE_EXHAUSTED"))
                .flatMap(search -> search.timers().stream()).mapToLong(Timer::count).sum();
    }
}
