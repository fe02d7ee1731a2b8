package io.holdfast.move.data;

import java.util.Map;
import java.util.TreeMap;

/** Times in steps of five percent. The database computes the same. */
public final class Times {

    private static final double STEPS = 20;
    /** Of a request whose time is not known. */
    private static final int UNKNOWN = -1;

    private Times() {
    }

    /** The step of a time in milliseconds. */
    static int bucket(long millis) {
        return (int) Math.floor(STEPS * Math.log(millis + 1.0));
    }

    /** The longest time of a step, in milliseconds. */
    static long millis(int bucket) {
        return Math.round(Math.exp((bucket + 1) / STEPS) - 1);
    }

    /** The step of times under this one, as {@code holdfast_sums} has them. Nothing was known about those under 1. */
    static int bucketUnder(int millis) {
        return millis <= 1 ? UNKNOWN : bucket(millis - 1L);
    }

    /** So many requests in one step; none if their time is not known. */
    static TreeMap<Integer, Long> of(int bucket, long requests) {
        return bucket == UNKNOWN ? new TreeMap<>() : new TreeMap<>(Map.of(bucket, requests));
    }

    /** {@link #bucket} in SQL. */
    static String sql(String millis) {
        return "case when " + millis + " is null then " + UNKNOWN + " else floor(" + (int) STEPS + " * ln(greatest("
                + millis + ", 0) + 1)) end";
    }
}
