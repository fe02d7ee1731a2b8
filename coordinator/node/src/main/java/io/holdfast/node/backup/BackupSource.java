package io.holdfast.node.backup;

import io.holdfast.core.Snapshot;
import io.holdfast.engine.StorageException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/** An engine that supports backups. Thread-safe; one backup at a time. */
public interface BackupSource {

    /**
     * Takes a snapshot and keeps the store aside as of that snapshot. The files do not change until {@link #dropAside}. The engine
     * continues meanwhile.
     */
    CompletableFuture<Kept> keepAside();

    /** Releases the kept store, or what a failed attempt has left. */
    void dropAside() throws StorageException;

    /**
     * @param store directory of the kept store
     * @param snapshot   the last snapshot that it holds
     */
    record Kept(Path store, Snapshot.Header snapshot) {}
}
