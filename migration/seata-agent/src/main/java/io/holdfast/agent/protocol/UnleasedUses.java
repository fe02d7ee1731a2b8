package io.holdfast.agent.protocol;

import io.holdfast.agent.sql.Effect;
import java.sql.SQLException;
import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/** The tables that statements have used during an outage. Each is verified as soon as the server responds. Thread-safe. */
final class UnleasedUses {

    @FunctionalInterface
    interface Verification {
        /** Throws if it has to be repeated. */
        void run(List<String> key, Effect effect) throws Exception;
    }

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int MAX_TABLES = 100_000;

    private final Map<List<String>, Effect> uses = new LinkedHashMap<>();
    private final Executor executor;
    private final Verification verification;
    private boolean isVerifying;

    UnleasedUses(Executor executor, Verification verification) {
        this.executor = executor;
        this.verification = verification;
    }

    synchronized void add(List<String> key, Effect effect) throws SQLException {
        if (uses.size() >= MAX_TABLES) {
            throw new SQLException(Veto.refuse("more than " + MAX_TABLES
                    + " tables were used during an outage. Repeat the statement once Holdfast is reachable"));
        }
        if (!uses.containsKey(key)) {
            // Only this line remains if the process stops before the outage ends.
            Logger.getLogger(Veto.class.getName()).warning(
                    "Holdfast is unreachable, so a statement may have used undecided rows of a new AT table: "
                            + String.join(".", key).replace("\n", ""));
        }
        remember(key, effect);
        if (!isVerifying) {
            executor.execute(this::verifyAll);
            isVerifying = true;
        }
    }

    /** A plain read conflicts with fewer tables than any other effect. */
    private synchronized void remember(List<String> key, Effect effect) {
        uses.merge(key, effect, (earlier, later) -> earlier == Effect.NONE ? later : earlier);
    }

    private void verifyAll() {
        for (Map.Entry<List<String>, Effect> use = poll(); use != null; use = poll()) {
            try {
                verification.run(use.getKey(), use.getValue());
            } catch (Exception e) {
                // Seata's client has logged the failure.
                remember(use.getKey(), use.getValue());
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    private synchronized Map.@Nullable Entry<List<String>, Effect> poll() {
        isVerifying = !uses.isEmpty();
        if (!isVerifying) {
            return null;
        }
        Map.Entry<List<String>, Effect> first = new SimpleImmutableEntry<>(uses.entrySet().iterator().next());
        uses.remove(first.getKey());
        return first;
    }
}
