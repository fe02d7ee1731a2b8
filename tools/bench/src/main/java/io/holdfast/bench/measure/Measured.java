package io.holdfast.bench.measure;

/**
 * The result of one round of a closed loop.
 *
 * @param opsPerSecond   calls
 * @param p50Micros      of one call
 * @param p99Micros      of one call
 * @param p999Micros     of one call
 * @param cpuMicrosPerOp processor time of all measured processes; on a busy machine it is more reliable than the rate
 */
public record Measured(double opsPerSecond, double p50Micros, double p99Micros, double p999Micros,
        double cpuMicrosPerOp) {}
