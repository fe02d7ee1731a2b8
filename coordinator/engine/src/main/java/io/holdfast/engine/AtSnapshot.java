package io.holdfast.engine;

import io.holdfast.core.Snapshot;
import java.util.concurrent.CompletableFuture;

/** An action to run when a snapshot is durable. If the action fails, the snapshot stays valid. Thread-safe. */
public final class AtSnapshot {

    private final Action action;
    private final CompletableFuture<Snapshot.Header> done = new CompletableFuture<>();

    /** Runs on the store's thread. */
    public interface Action {
        void run() throws StorageException;
    }

    AtSnapshot(Action action) {
        this.action = action;
    }

    CompletableFuture<Snapshot.Header> done() {
        return done;
    }

    void run(Snapshot.Header snapshot) {
        try {
            action.run();
            done.complete(snapshot);
        } catch (StorageException e) {
            done.completeExceptionally(e);
        }
    }

    void refuse(String why) {
        done.completeExceptionally(new Coordinator.EngineUnavailable(why));
    }
}
