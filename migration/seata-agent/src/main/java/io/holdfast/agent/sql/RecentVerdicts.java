package io.holdfast.agent.sql;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Remembers successful inspections for a few seconds. Thread-safe. */
public final class RecentVerdicts<V> {

    @FunctionalInterface
    public interface Inspection<V> {
        V run() throws SQLException;
    }

    private static final class Verdict<V> {
        private final V value;
        private final long createdNanos = System.nanoTime();
        private boolean isRenewing;

        Verdict(V value) {
            this.value = value;
        }

        /** Lets one caller repeat the inspection, while the others continue for at most another lifetime. */
        synchronized boolean tryReuse() {
            long age = System.nanoTime() - createdNanos;
            if (age < (isRenewing ? 2 * LIFETIME_NANOS : LIFETIME_NANOS)) {
                return true;
            }
            isRenewing = true;
            return false;
        }
    }

    private static final long LIFETIME_NANOS = TimeUnit.SECONDS.toNanos(5);
    static final int MAX_ENTRIES = 2_000;

    private final Map<List<String>, Verdict<V>> verdicts = new ConcurrentHashMap<>();

    void forget(List<String> key) {
        verdicts.remove(key);
    }

    /** However old it is. */
    Optional<V> latest(List<String> key) {
        return Optional.ofNullable(verdicts.get(key)).map(known -> known.value);
    }

    public V get(List<String> key, Inspection<V> inspection) throws SQLException {
        Verdict<V> known = verdicts.get(key);
        if (known != null && known.tryReuse()) {
            return known.value;
        }
        if (verdicts.size() >= MAX_ENTRIES) {
            verdicts.clear();
        }
        try {
            V value = inspection.run();
            verdicts.put(key, new Verdict<>(value));
            return value;
        } catch (SQLException e) {
            verdicts.remove(key);
            throw e;
        }
    }
}
