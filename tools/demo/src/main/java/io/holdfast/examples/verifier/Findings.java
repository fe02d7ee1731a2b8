package io.holdfast.examples.verifier;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The findings of the verifier.
 *
 * @param orders  the outcomes that the clients saw
 * @param counts  the result of each check that has failed
 * @param effects by service and operation: in how many branches the operation took effect. An operation that never took effect was not
 *                tested
 */
public record Findings(Orders orders, Map<Check, Long> counts, Map<String, Map<String, Long>> effects) {

    /**
     * The outcomes that the clients saw.
     *
     * @param placed           number of requests
     * @param confirmed        number of confirmed requests in the end
     * @param rejectedByReason number of rejected requests in the end, by reason
     * @param unknown          number of requests without an outcome at first
     * @param unknownResolved  number of these whose outcome was found out later
     */
    public record Orders(long placed, long confirmed, Map<String, Long> rejectedByReason, long unknown,
            long unknownResolved) {

        Orders plus(Orders other) {
            return new Orders(placed + other.placed, confirmed + other.confirmed,
                    sum(rejectedByReason, other.rejectedByReason), unknown + other.unknown,
                    unknownResolved + other.unknownResolved);
        }
    }

    public long count(Check check) {
        return counts.getOrDefault(check, 0L);
    }

    /** Describes each violation; empty if there is none. */
    public List<String> violations() {
        List<String> violations = new ArrayList<>();
        new TreeMap<>(counts).forEach((check, count) -> violations.add(check.field() + "=" + count + ", allowed: 0"));
        if (orders.unknown != orders.unknownResolved) {
            violations.add("unknownUnresolved=" + (orders.unknown - orders.unknownResolved) + ", allowed: 0");
        }
        return violations;
    }

    Findings plus(Findings other) {
        Map<String, Map<String, Long>> allEffects = new LinkedHashMap<>(effects);
        other.effects.forEach((service, counted) -> allEffects.merge(service, counted, Findings::sum));
        return new Findings(orders.plus(other.orders), sum(counts, other.counts), allEffects);
    }

    private static <K> Map<K, Long> sum(Map<K, Long> first, Map<K, Long> second) {
        Map<K, Long> sum = new TreeMap<>(first);
        second.forEach((key, count) -> sum.merge(key, count, Long::sum));
        return sum;
    }
}
