package io.holdfast.admission.identity;

import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.admission.settings.NamedToken;
import io.holdfast.admission.settings.Settings;
import io.holdfast.auth.Caller;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Records which named tokens this node has never seen. A token counts once, because its stream may stay open for weeks. Thread-safe. */
public final class TokenUsage {

    private final Map<String, Long> unusedSinceNanos = new ConcurrentHashMap<>();
    private Map<String, Set<String>> hashes = Map.of();

    /** Must be created before the credential store, so that it knows a new token before its first use. */
    public TokenUsage(LiveSettings settings) {
        settings.onChange(this::update);
    }

    private synchronized void update(Settings settings) {
        Map<String, Set<String>> next = settings.tokens().values().stream().filter(token -> !token.sha256().isEmpty())
                .collect(Collectors.toMap(NamedToken::name, NamedToken::sha256));
        unusedSinceNanos.keySet().retainAll(next.keySet());
        next.forEach((name, current) -> {
            Set<String> previous = hashes.getOrDefault(name, Set.of());
            if (Collections.disjoint(previous, current)) {
                unusedSinceNanos.put(name, System.nanoTime());
            } else if (!previous.containsAll(current)) {
                // A token in use stays so: a stream may still be open with the hash that remains.
                unusedSinceNanos.replace(name, System.nanoTime());
            }
        });
        hashes = next;
    }

    void record(Caller caller) {
        // The lookup takes no lock, unlike the removal.
        if (caller instanceof Caller.Authenticated known && unusedSinceNanos.containsKey(known.principal().name())) {
            unusedSinceNanos.remove(known.principal().name());
        }
    }

    /** How long each unused token has been valid on this node. */
    public Map<String, Long> unusedSeconds() {
        Map<String, Long> seconds = new TreeMap<>();
        unusedSinceNanos
                .forEach((name, since) -> seconds.put(name, TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - since)));
        return seconds;
    }
}
