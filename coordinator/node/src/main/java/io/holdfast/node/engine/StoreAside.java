package io.holdfast.node.engine;

import io.holdfast.engine.Coordinator;
import io.holdfast.engine.StorageException;
import io.holdfast.node.backup.BackupSource;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The store of a node as of a snapshot, kept aside while it is copied; for one user at a time. Thread-safe. */
final class StoreAside {

    private final Supplier<@Nullable Life> life;
    private final Semaphore one = new Semaphore(1);

    /** @param life the present parts of the node; null while there are none */
    StoreAside(Supplier<@Nullable Life> life) {
        this.life = life;
    }

    /** For one user of the copy. Each user releases only what it has requested itself. */
    BackupSource forOne() {
        return new Holder();
    }

    private final class Holder implements BackupSource {
        private final AtomicBoolean held = new AtomicBoolean();

        @Override
        public CompletableFuture<Kept> keepAside() {
            Life now = life.get();
            if (now == null) {
                return CompletableFuture.failedFuture(Life.none());
            }
            if (!one.tryAcquire()) {
                return CompletableFuture
                        .failedFuture(new Coordinator.EngineUnavailable("the store is already being copied"));
            }
            held.set(true);
            AtomicReference<@Nullable Path> kept = new AtomicReference<>();
            return now.engine().atSnapshot(() -> kept.set(now.store().keepAside()))
                    .thenApply(snapshot -> {
                        if (snapshot.sequence() < now.log().sequenceAtStart()) {
                            throw new Coordinator.EngineUnavailable("since its start, this node has applied only "
                                    + snapshot.sequence() + " of its " + now.log().sequenceAtStart()
                                    + " log entries. Wait for a leader. If the quorum is lost, stop the node and run"
                                    + " holdfast store backup --quorum-lost --data DIR --to DIR");
                        }
                        return new Kept(Objects.requireNonNull(kept.get()), snapshot);
                    });
        }

        @Override
        public void dropAside() throws StorageException {
            if (held.compareAndSet(true, false)) {
                try {
                    Life now = life.get();
                    if (now != null) {
                        now.store().dropAside();
                    }
                } finally {
                    one.release();
                }
            }
        }
    }
}
