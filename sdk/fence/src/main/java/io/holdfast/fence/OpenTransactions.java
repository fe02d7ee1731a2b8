package io.holdfast.fence;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tells {@link Fence#clean} which global transactions are still open. The age of a row does not: a Saga may wait for months, and may then
 * compensate its first action. Each {@code Holdfast} client registers its coordinator while it is connected, so all fences of the process
 * can query it. A process without a client registers a source of its own. Thread-safe.
 */
public final class OpenTransactions {

    /** Usually a coordinator. Thread-safe. */
    @FunctionalInterface
    public interface Source {

        /**
         * Whether a transaction may still call its branches; false for an unknown one.
         *
         * @throws Exception if there is no answer; the clean-up then fails
         */
        boolean isOpen(String gid) throws Exception;

        /** Whether a transaction is known to have begun at least that long ago. */
        default boolean isOlderThan(String gid, Duration age) throws Exception {
            return false;
        }

        /** Whether a transaction is known to have begun less than that long ago. */
        default boolean isYoungerThan(String gid, Duration age) throws Exception {
            return false;
        }
    }

    /** Removes a source when it is closed. */
    public interface Registration extends AutoCloseable {
        @Override
        void close();
    }

    private static final Map<Object, Source> SOURCES = new ConcurrentHashMap<>();

    private OpenTransactions() {
    }

    /** Adds a source. Rows are deleted only if no source reports their transaction as open. */
    public static Registration register(Source source) {
        // The key has an identity of its own, whatever the source takes for equal.
        Object key = new Object();
        SOURCES.put(key, source);
        return () -> SOURCES.remove(key);
    }

    static boolean isOlderThan(String gid, Duration age) throws Exception {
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
