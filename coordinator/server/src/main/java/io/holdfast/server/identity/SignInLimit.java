package io.holdfast.server.identity;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/** Limits the failed sign-ins of each address within a minute. Thread-safe. */
public final class SignInLimit {

    public static final int MAX_FAILURES = 5;
    public static final Duration WINDOW = Duration.ofMinutes(1);
    /** Bounds the memory. The oldest entry is dropped, so that many addresses cannot lock out all others. */
    private static final int MAX_ADDRESSES = 10_000;

    private record Failures(int count, Instant until) {}

    private final InstantSource clock;
    private final SequencedMap<String, Failures> byAddress = new LinkedHashMap<>();

    public SignInLimit(InstantSource clock) {
        this.clock = clock;
    }

    public synchronized boolean isExceededBy(String address) {
        return current(address).count() >= MAX_FAILURES;
    }

    public synchronized void recordFailure(String address) {
        Failures before = current(address);
        byAddress.putLast(address, new Failures(before.count() + 1, before.until()));
        if (byAddress.size() > MAX_ADDRESSES) {
            byAddress.pollFirstEntry();
        }
    }

    private Failures current(String address) {
        Instant now = clock.instant();
        Failures failures = byAddress.get(address);
        return failures != null && now.isBefore(failures.until()) ? failures : new Failures(0, now.plus(WINDOW));
    }
}
