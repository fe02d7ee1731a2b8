package io.holdfast.bench.orders;

import io.holdfast.bench.measure.Measured;

/**
 * One measured interval. CPU times are per confirmed order.
 *
 * @param perSecond     orders that the database shows as confirmed
 * @param callers       the callers' view, which supplies the latencies
 * @param compilerShare the part of the JVMs' CPU time that their JIT compilers used
 */
public record Round(double perSecond, Measured callers, double applicationMicros, double serverMicros,
        double databaseMicros,
        double compilerShare) {
    Measured measured() {
        return new Measured(perSecond, callers.p50Micros(), callers.p99Micros(), callers.p999Micros(),
                applicationMicros + serverMicros + databaseMicros);
    }
}
