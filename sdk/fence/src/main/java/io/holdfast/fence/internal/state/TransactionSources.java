package io.holdfast.fence.internal.state;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The sources registered with {@code OpenTransactions}. Thread-safe. */
public final class TransactionSources {

    private static final Map<Object, Source> SOURCES = new ConcurrentHashMap<>();

    private TransactionSources() {
    }

    /** A question about a transaction and an age. */
    public interface AgeQuery {
        boolean test(String gid, Duration age) throws Exception;
    }

    public interface OpenQuery {
        Set<String> among(Set<String> gids) throws Exception;
    }

    public record Source(OpenQuery open, AgeQuery isOlderThan, AgeQuery isYoungerThan) {}

    /** Returns the action that removes the source. */
    public static Runnable register(Source source) {
        // The key has an identity of its own, whatever the source takes for equal.
        Object key = new Object();
        SOURCES.put(key, source);
        return () -> SOURCES.remove(key);
    }

    public static boolean isOlderThan(String gid, Duration age) throws Exception {
        for (Source source : SOURCES.values()) {
            if (source.isOlderThan().test(gid, age)) {
                return true;
            }
        }
        return false;
    }

    public static boolean isYoungerThan(String gid, Duration age) throws Exception {
        for (Source source : SOURCES.values()) {
            if (source.isYoungerThan().test(gid, age)) {
                return true;
            }
        }
        return false;
    }

    public static boolean hasSource() {
        return !SOURCES.isEmpty();
    }

    /** Returns the transactions that may be open. Without a source, those are all. */
    public static Set<String> openAmong(Set<String> gids) throws Exception {
        List<Source> sources = List.copyOf(SOURCES.values());
        Set<String> open = new HashSet<>();
        for (Source source : sources) {
            open.addAll(source.open().among(gids));
        }
        return sources.isEmpty() ? gids : open;
    }
}
