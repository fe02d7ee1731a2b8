package io.holdfast.ingress.http;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Shows growing numbers as counters, with the suffix {@code _total}, as Prometheus expects them. They are also registered as gauges: the
 * gauges' names are older and must stay, and the registry does not allow both types under one name.
 */
final class Totals {

    private static final List<String> COUNTED = List.of("holdfast.log.entries", "holdfast.store.snapshots",
            "holdfast.store.cuts",
            "holdfast.store.expired", "holdfast.store.gids.filter.lookups", "holdfast.calls.started",
            "holdfast.calls.failed", "holdfast.workers.calls.lost", "holdfast.workers.calls.handed.back",
            "holdfast.workers.silent", "holdfast.healing.looks", "holdfast.healing.cancelled", "holdfast.healing.stuck",
            "holdfast.healing.replayed");

    private Totals() {
    }

    /** The counters in the text format, without unknown values. */
    static String of(MeterRegistry registry) {
        StringBuilder text = new StringBuilder();
        for (String name : COUNTED) {
            List<Gauge> known = registry.find(name).gauges().stream().filter(gauge -> !Double.isNaN(gauge.value()))
                    .toList();
            if (!known.isEmpty()) {
                String shown = name.replace('.', '_') + "_total";
                text.append("# TYPE ").append(shown).append(" counter\n");
                known.forEach(gauge -> text.append(shown).append(labels(gauge.getId().getTags())).append(' ')
                        .append(gauge.value()).append('\n'));
            }
        }
        return text.toString();
    }

    /** All label values are constants of this program, so they need no escaping. */
    private static String labels(List<Tag> tags) {
        return tags.isEmpty()
                ? ""
                : tags.stream().map(tag -> tag.getKey() + "=\"" + tag.getValue() + '"')
                        .collect(Collectors.joining(",", "{", "}"));
    }
}
