package io.holdfast.simulator.history;

import io.holdfast.api.Mode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The requests and responses of clients with their times, for any number of gids. It begins when none of them exists.
 * <p>
 * Times are numbers of one clock, in any unit. A request certainly comes after another one only if it was sent later
 * than the other's response: equal times prove no order. On virtual time, which stands still for many events, a counter
 * of events is therefore more precise.
 * <p>
 * A gid names one transaction throughout. Histories in which a transaction expires cannot be checked, nor those whose
 * begins ask for different terms. If a begin was answered with another gid, which has its business key, that is
 * {@link Response.Refused} for its own gid.
 * <p>
 * Not thread-safe. Clients on several threads record under a lock of their own. They may read the clock outside of it,
 * if they read the invocation before the request is sent, and the response after it has arrived.
 */
public final class History {

    private final SortedMap<String, List<Exchange<?>>> byGid = new TreeMap<>();
    private final SortedMap<String, Mode> modes = new TreeMap<>();
    private int size;

    /**
     * A request is being sent.
     *
     * @param at now, or earlier
     * @return what {@link #complete} needs
     * @throws IllegalArgumentException if it begins a transaction in another mode than an earlier one of the same gid
     */
    public <R extends Response> Exchange<R> invoke(String gid, Request<R> request, long at) {
        if (request instanceof Request.Begin(Mode mode)) {
            Mode before = modes.putIfAbsent(gid, mode);
            if (before != null && before != mode) {
                throw new IllegalArgumentException("gid " + gid + " is to begin as " + mode + " and as " + before);
            }
        }
        List<Exchange<?>> ofGid = byGid.computeIfAbsent(gid, absent -> new ArrayList<>());
        Exchange<R> exchange = new Exchange<>(ofGid.size() + 1, gid, request, at);
        ofGid.add(exchange);
        size++;
        return exchange;
    }

    /**
     * A response has arrived. A request that is never completed may take effect at any later time, or never.
     *
     * @param at now, or later
     * @throws IllegalStateException    if there was a response already
     * @throws IllegalArgumentException if {@code at} is before the request
     */
    public <R extends Response> void complete(Exchange<R> exchange, R response, long at) {
        exchange.complete(response, at);
    }

    /** Operators whose orders are not recorded may settle this gid by hand, once, at any time. */
    public void mayBeSettledUnseen(String gid) {
        invoke(gid, new Request.Settle(), Long.MIN_VALUE);
    }

    /** All gids with requests, sorted as strings. */
    public SortedSet<String> gids() {
        return new TreeSet<>(byGid.keySet());
    }

    /** The requests for one gid, in the order in which they were recorded; empty if there are none. */
    public List<Exchange<?>> of(String gid) {
        return Collections.unmodifiableList(byGid.getOrDefault(gid, List.of()));
    }

    /** Number of requests. */
    public int size() {
        return size;
    }

    /** The mode in which it begins; null if no begin was recorded, so that it stays absent. */
    @Nullable
    Mode modeOf(String gid) {
        return modes.get(gid);
    }
}
