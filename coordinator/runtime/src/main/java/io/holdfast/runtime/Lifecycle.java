package io.holdfast.runtime;

import io.holdfast.engine.Coordinator;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The phase of the server, and the listeners to notify when it stops accepting requests. Thread-safe: one thread changes it. */
public final class Lifecycle {

    /** In this order; never backwards. */
    public enum Phase {
        /** The log is being read: requests cannot be answered yet. */
        STARTING,
        /** All requests are accepted. */
        READY,
        /** New requests are refused; those in progress are answered. */
        DRAINING
    }

    private volatile @Nullable Coordinator coordinator;
    private final Set<AtDrain> atDrain = ConcurrentHashMap.newKeySet();
    private volatile boolean draining;
    private volatile @Nullable Leadership leadership;
    private volatile Supplier<CompletableFuture<Readiness>> serves = () -> CompletableFuture
            .completedFuture(Readiness.READY);

    public Phase phase() {
        if (draining) {
            return Phase.DRAINING;
        }
        return coordinator == null ? Phase.STARTING : Phase.READY;
    }

    /** The engine without access checks; null while it is starting. Endpoints use the coordinator of their session instead. */
    public @Nullable Coordinator coordinator() {
        return coordinator;
    }

    public void ready(Coordinator started) {
        coordinator = started;
    }

    /**
     * Makes the server depend on the leader of its group: without one it can serve no requests.
     *
     * @param isServed tells, within a limited time, whether a request that comes now would be served
     */
    public void follow(Leadership watched, Supplier<CompletableFuture<Readiness>> isServed) {
        serves = isServed;
        leadership = watched;
    }

    /** Whether this server takes commands itself. */
    public boolean leads() {
        Leadership watched = leadership;
        return phase() == Phase.READY && (watched == null || watched.place() instanceof Leadership.Place.Here);
    }

    /** Whether requests can be served, as far as this node knows. */
    public boolean hasLeader() {
        Leadership watched = leadership;
        return watched == null || !(watched.place() instanceof Leadership.Place.Nowhere);
    }

    /** Whether a request that comes now would be served, by this node or by the leader. Completes soon. */
    public CompletableFuture<Readiness> serves() {
        return phase() == Phase.READY ? serves.get() : CompletableFuture.completedFuture(Readiness.NO_LEADER);
    }

    /** Refuses requests from now on, and stops operations that have no end of their own. */
    public void drain() {
        draining = true;
        atDrain.forEach(AtDrain::tell);
    }

    /**
     * Registers an operation that would otherwise keep the server from stopping: {@code told} ends it. If the drain has begun already, it
     * is called at once.
     */
    public Registration atDrain(Runnable told) {
        AtDrain registered = new AtDrain(told);
        atDrain.add(registered);
        if (draining) {
            registered.tell();
        }
        return registered;
    }

    /** The registration of {@link #atDrain}. */
    public interface Registration {
        /** Removes it: the operation has ended by itself. */
        void cancel();
    }

    private final class AtDrain implements Registration {
        private final Runnable told;

        AtDrain(Runnable told) {
            this.told = told;
        }

        void tell() {
            // Runs only once, whichever thread comes first.
            if (atDrain.remove(this)) {
                told.run();
            }
        }

        @Override
        public void cancel() {
            atDrain.remove(this);
        }
    }
}
