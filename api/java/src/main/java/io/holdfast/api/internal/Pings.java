package io.holdfast.api.internal;

import java.util.ArrayDeque;

/** Numbers pings and remembers when unacknowledged ones were sent. For one thread. */
public final class Pings {

    private final ArrayDeque<Sent> sent = new ArrayDeque<>();
    private long last;

    private record Sent(long number, long atNanos) {}

    /** The number of a ping that is sent now. */
    public long next(long nowNanos) {
        sent.add(new Sent(++last, nowNanos));
        return last;
    }

    /**
     * The lease after the other side has acknowledged a ping, from when that was sent; {@code before} for an unknown
     * ping.
     */
    public Lease heard(long number, int millis, Lease before) {
        Lease lease = before;
        while (!sent.isEmpty() && sent.peek().number <= number) {
            Sent ping = sent.remove();
            if (ping.number == number) {
                lease = new Lease(ping.atNanos, millis);
            }
        }
        return lease;
    }
}
