package io.holdfast.examples.demo;

import org.HdrHistogram.Histogram;

/** The latencies of {@code count} orders, in milliseconds. The component names are fields of the report. */
record Latency(long count, double p50, double p99, double max) {
    private static final double MICROS_PER_MILLI = 1000;

    static Latency of(Histogram micros) {
        return new Latency(micros.getTotalCount(), micros.getValueAtPercentile(50) / MICROS_PER_MILLI,
                micros.getValueAtPercentile(99) / MICROS_PER_MILLI, micros.getMaxValue() / MICROS_PER_MILLI);
    }
}
