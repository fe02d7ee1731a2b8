package io.holdfast.fence.internal;

import io.holdfast.fence.OpenTransactions;
import io.holdfast.fence.OpenTransactions.Registration;
import io.holdfast.fence.OpenTransactions.Source;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The sources registered with {@link OpenTransactions}. Thread-safe. */
public final class TransactionSources {

    private static final Map<Object, Source> SOURCES = new ConcurrentHashMap<>();

    private TransactionSources() {
    }

    public static Registration register(Source source) {
        // The key has an identity of its own, whatever the source takes for equal.
        Object key = new Object();
        SOURCES.put(key, source);
        return () -> SOURCES.remove(key);
    }

    public static boolean isOlderThan(String gid, Duration age) throws Exception {
        for (Source source : SOURCES.values()) {
            if (source.isOlderThan(gid, age)) {
                return true;
            }
        }
        return false;
    }

    static boolean isYoungerThan(String gid, Duration age) throws Exception {
        for (Source source : SOURCES.values()) {
            if (source.isYoungerThan(gid, age)) {
                return true;
            }
        }
        return false;
    }

    static boolean hasSource() {
        return !SOURCES.isEmpty();
    }

    /** Without a source, any transaction may be open. */
    static boolean mayBeOpen(String gid) throws Exception {
        List<Source> sources = List.copyOf(SOURCES.values());
        for (Source source : sources) {
            if (source.isOpen(gid)) {
                return true;
            }
        }
        return sources.isEmpty();
    }
}
