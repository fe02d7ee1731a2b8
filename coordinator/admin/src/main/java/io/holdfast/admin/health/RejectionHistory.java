package io.holdfast.admin.health;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Samples the rejection counters to tell for how long they have been rising. Thread-safe. */
final class RejectionHistory {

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
        counts.put(SERVER,
                requests("holdfast.http.request", "429") + requests("holdfast.grpc.request", "RESOURCE_EXHAUSTED"));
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

    private double requests(String timer, String status) {
        return meters.find(timer).tag("status", status).timers().stream().mapToDouble(Timer::count).sum();
    }
}
