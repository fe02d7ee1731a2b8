package io.holdfast.admission.flow;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;

/** The counters of one rule. */
record RuleMeters(Counter passed, Counter waited, Counter refused, Counter exceeded) {

    /** Returns the existing counters if the rule is already registered. */
    static RuleMeters register(MeterRegistry registry, String rule) {
        return new RuleMeters(counter(registry, rule, "passed"), counter(registry, rule, "waited"),
                counter(registry, rule, "refused"), counter(registry, rule, "exceeded"));
    }

    private static Counter counter(MeterRegistry registry, String rule, String result) {
        return Counter.builder("holdfast.rule.begins").description("Begins by flow rule and result").tag("rule", rule)
                .tag("result", result).register(registry);
    }

    RuleUsage.Begins totals() {
        return new RuleUsage.Begins((long) (passed.count() + exceeded.count()), (long) waited.count(),
                (long) refused.count());
    }

    void removeFrom(MeterRegistry registry) {
        registry.remove(passed);
        registry.remove(waited);
        registry.remove(refused);
        registry.remove(exceeded);
    }
}
