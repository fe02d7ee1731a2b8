package io.holdfast.move.data;

import java.util.Map;
import java.util.TreeMap;

/**
 * The requests of one upstream in some time.
 *
 * @param failed    the flow threw or did not know, or the request is undecided for over ten seconds
 * @param undecided those without an answer for over ten seconds
 * @param left      requests that its engine did not take, so that they went to the other side
 * @param times     how many took how long, by {@link Times#bucket}
 * @param classes   the same requests by class; empty if they are not classified
 */
public record Side(String name, long requests, long failed, long undecided, long left, TreeMap<Integer, Long> times,
        Map<String, Side> classes) {

    /** Marks the facts in which the proxy records a request's class: its mode, and whether the client waited for the result. */
    public static final String CLASS_PREFIX = "@";

    /** Creates unclassified requests. */
    public Side(String name, long requests, long failed, long undecided, long left, TreeMap<Integer, Long> times) {
        this(name, requests, failed, undecided, left, times, Map.of());
    }

    /** Returns these requests as members of one class. */
    public Side inClass(String requestClass) {
        return new Side(name, requests, failed, undecided, left, times, Map.of(requestClass, this));
    }

    /** Returns the requests by class. Unclassified requests have the empty name. */
    public Map<String, Side> byClass() {
        return classes.isEmpty() ? Map.of("", this) : classes;
    }

    /** Returns the requests of one class. */
    public Side ofClass(String requestClass) {
        return byClass().getOrDefault(requestClass, empty(name));
    }

    /** Returns the number of requests whose latency is known. */
    public long timed() {
        return times.values().stream().mapToLong(Long::longValue).sum();
    }

    /** One without requests. */
    public static Side empty(String name) {
        return new Side(name, 0, 0, 0, 0, new TreeMap<>());
    }

    /** Both together, under the name of this one. */
    public Side plus(Side other) {
        Map<String, Side> merged = new TreeMap<>(classes);
        other.classes.forEach((requestClass, side) -> merged.merge(requestClass, side, Side::plus));
        TreeMap<Integer, Long> all = new TreeMap<>(times);
        other.times.forEach((bucket, rows) -> all.merge(bucket, rows, Long::sum));
        return new Side(name, requests + other.requests, failed + other.failed, undecided + other.undecided,
                left + other.left, all, merged);
    }

    /** The share of failed requests. */
    public double failureRate() {
        return requests == 0 ? 0 : (double) failed / requests;
    }

    /** The time within which this share of the requests was answered, in milliseconds; 0 if there is none. */
    public long percentile(double share) {
        long all = timed();
        long seen = 0;
        for (Map.Entry<Integer, Long> bucket : times.entrySet()) {
            seen += bucket.getValue();
            if (seen >= all * share) {
                return Times.millis(bucket.getKey());
            }
        }
        return 0;
    }

    /** The share of the requests that took longer than this. */
    public double slowerThan(long millis) {
        long all = timed();
        long slower = times.tailMap(Times.bucket(millis), false).values().stream().mapToLong(Long::longValue).sum();
        return all == 0 ? 0 : (double) slower / all;
    }
}
