package io.holdfast.runtime.trace;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;

/** The metric {@code holdfast_spans_total}. Each sampled span is counted once. */
record SpanCounters(Counter exported, Counter failed, Counter dropped) {

    static SpanCounters in(MeterRegistry meters) {
        return new SpanCounters(counter(meters, "exported"), counter(meters, "failed"), counter(meters, "dropped"));
    }

    private static Counter counter(MeterRegistry meters, String result) {
        return Counter.builder("holdfast.spans").description("Sampled spans by export result").tag("result", result)
                .register(meters);
    }
}
