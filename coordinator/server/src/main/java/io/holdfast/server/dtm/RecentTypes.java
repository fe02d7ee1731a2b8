package io.holdfast.server.dtm;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The types of the transactions that were prepared here last: their next requests then need no look-up. A gid cannot return with another type
 * while it is here, because the server itself remembers more finished transactions. Thread-safe.
 */
final class RecentTypes {

    private static final int MOST = 50_000;

    private volatile Map<String, String> latest = new ConcurrentHashMap<>();
    private volatile Map<String, String> earlier = Map.of();

    void add(String gid, String transType) {
        if (latest.size() >= MOST) {
            makeRoom();
        }
        latest.put(gid, transType);
    }

    private synchronized void makeRoom() {
        if (latest.size() >= MOST) {
            earlier = latest;
            latest = new ConcurrentHashMap<>();
        }
    }

    /** Whether the transaction certainly has this type. */
    boolean has(String gid, String transType) {
        return transType.equals(latest.get(gid)) || transType.equals(earlier.get(gid));
    }
}
