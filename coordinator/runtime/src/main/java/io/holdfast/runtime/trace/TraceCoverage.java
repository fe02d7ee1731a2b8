package io.holdfast.runtime.trace;

import io.holdfast.auth.Principal;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Records which of each service's last 64 begins had no trace context. The stored context cannot tell, because the server adds one. Thread-safe. */
public final class TraceCoverage {

    /** More than a settings document has tokens. */
    private static final int MAX_SERVICES = 20_000;
    private static final Duration MAX_AGE = Duration.ofHours(1);

    private final Map<String, Begins> byService = new ConcurrentHashMap<>();

    /** @param untracedBits one bit for each begin */
    public record Begins(int count, long untracedBits, long lastWallMillis) {

        public int untraced() {
            return Long.bitCount(untracedBits);
        }

        private Begins followedBy(Begins next) {
            return new Begins(Math.min(Long.SIZE, count + 1), (untracedBits << 1) | next.untracedBits,
                    next.lastWallMillis);
        }
    }

    void observe(CompletableFuture<Reply> begin, boolean isTraced) {
        var unused = begin.thenAccept(reply -> {
            if (reply instanceof Reply.Done done && done.changed()) {
                record(done.transaction(), isTraced);
            }
        });
    }

    private void record(Transaction begun, boolean isTraced) {
        String label = begun.terms().attributes().label(Principal.SERVICE_LABEL);
        if (byService.size() >= MAX_SERVICES) {
            byService.clear();
        }
        byService.merge(label.isEmpty() ? Principal.ROOT.name() : label,
                new Begins(1, isTraced ? 0 : 1, begun.terms().createdWallMillis()), Begins::followedBy);
    }

    /** By token name, for the services that began a transaction in the last hour. */
    public Map<String, Begins> recent(Instant now) {
        Map<String, Begins> recent = new TreeMap<>(byService);
        recent.values().removeIf(begins -> begins.lastWallMillis() < now.minus(MAX_AGE).toEpochMilli());
        return recent;
    }
}
