package io.holdfast.client;

import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The Sagas that one run of an operation, step or undo has started or asked for. Thread-safe. */
final class BranchSagas {

    private final Queue<Supplier<Outcome<Void>>> started = new ConcurrentLinkedQueue<>();
    private final Set<String> asked = ConcurrentHashMap.newKeySet(0);
    private volatile @Nullable String pending;

    /** @param outcome queries it */
    void starting(Supplier<Outcome<Void>> outcome) {
        started.add(outcome);
    }

    boolean hasStarted() {
        return !started.isEmpty();
    }

    /** Whether all that it has started are. */
    boolean areConfirmed() {
        return started.stream().map(Supplier::get).allMatch(Outcome.Confirmed.class::isInstance);
    }

    boolean areCancelled() {
        return started.stream().map(Supplier::get).allMatch(Outcome.Cancelled.class::isInstance);
    }

    void asked(Outcome<Void> outcome) {
        asked.add(outcome.gid());
        if (outcome.gid().equals(pending) && !(outcome instanceof Outcome.Pending)) {
            pending = null;
        }
    }

    boolean hasAsked(String gid) {
        return asked.contains(gid);
    }

    void reportedPending(String gid) {
        pending = gid;
    }

    /** The last transaction whose outcome {@link Outcome#get} could not report; null for none. */
    @Nullable
    String pending() {
        return pending;
    }
}
