package io.holdfast.agent.connection;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The results by which a state can tell its state machine of a decline. Thread-safe. */
public final class StateResults {

    private final Set<Object> named;
    private final Set<Object> successes = ConcurrentHashMap.newKeySet();

    /** @param named the literals with which the definition compares the result */
    public StateResults(Set<Object> named) {
        this.named = new HashSet<>(named);
    }

    /** For a result that the state has returned with its work in effect. */
    void noteSuccess(@Nullable Object result) {
        if (named.contains(result)) {
            successes.add(result);
        }
    }

    boolean canReportDecline(Object result) {
        return named.contains(result) && !successes.contains(result);
    }
}
