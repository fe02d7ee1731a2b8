package io.holdfast.conformance.seata;

/**
 * The result of the driver's {@code Load}. A latency includes the retries of a transaction that has failed.
 *
 * @param fewestCommits of one writer
 */
record Measurement(double seconds, int commits, int failures, int fewestCommits, double p50Millis, double p99Millis,
        double maxMillis) {

    double rate() {
        return commits / seconds;
    }
}
