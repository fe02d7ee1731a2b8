package io.holdfast.bench.soak;

/**
 * Duration and load of the test.
 *
 * @param seconds         duration of the load
 * @param perSecond       transactions begun per second, regardless of the server's speed
 * @param retentionMillis how long the archive keeps finished transactions of any outcome
 * @param sampleMillis    interval between samples
 * @param unfinished         unfinished transactions that must exist at the end
 */
record SoakPlan(int seconds, int perSecond, long retentionMillis, int sampleMillis, int unfinished) {

    static final int UNFINISHED = 100;
    static final long RETENTION_MILLIS = 60_000;
    static final int SAMPLE_MILLIS = 10_000;

    static SoakPlan of(int minutes, int perSecond) {
        return new SoakPlan(minutes * 60, perSecond, RETENTION_MILLIS, SAMPLE_MILLIS, UNFINISHED);
    }

    long transactions() {
        return (long) seconds * perSecond;
    }
}
