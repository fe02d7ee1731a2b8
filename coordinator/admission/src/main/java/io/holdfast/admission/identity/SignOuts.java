package io.holdfast.admission.identity;

import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The console sessions that have been ended before their expiry. Adding is idempotent and its order is irrelevant, so nodes agree once they
 * have exchanged their lists. Thread-safe.
 */
public final class SignOuts {

    /** Bounds the memory. A token with so many sign-outs in one session lifetime also loses its sessions that are older than all of them. */
    static final int MAX_PER_TOKEN = 500;

    private final InstantSource clock;
    private final Map<String, NavigableSet<SessionId>> byCredential = new HashMap<>();
    private long version;

    public SignOuts(InstantSource clock) {
        this.clock = clock;
    }

    public synchronized void add(SessionId session) {
        if (session.expiresAt().isAfter(clock.instant()) && !contains(session)) {
            NavigableSet<SessionId> ended = byCredential.computeIfAbsent(session.credential(), _ -> new TreeSet<>());
            ended.add(session);
            if (ended.size() > MAX_PER_TOKEN) {
                ended.pollFirst();
            }
            version++;
        }
    }

    synchronized boolean contains(SessionId session) {
        NavigableSet<SessionId> ended = byCredential.get(session.credential());
        return ended != null && (ended.contains(session)
                || ended.size() == MAX_PER_TOKEN && session.compareTo(ended.first()) < 0);
    }

    /** Grows with each added session. */
    public synchronized long version() {
        return version;
    }

    /** Forgets the expired sessions, and returns the others. */
    public synchronized List<SessionId> unexpired() {
        byCredential.values()
                .forEach(ended -> ended.removeIf(session -> !session.expiresAt().isAfter(clock.instant())));
        byCredential.values().removeIf(NavigableSet::isEmpty);
        return byCredential.values().stream().flatMap(NavigableSet::stream).toList();
    }
}
