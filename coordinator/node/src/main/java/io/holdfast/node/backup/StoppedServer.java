package io.holdfast.node.backup;

import io.holdfast.core.Core;
import io.holdfast.core.Snapshot;
import io.holdfast.engine.StorageException;
import io.holdfast.log.Disk;
import io.holdfast.log.LogReader;
import io.holdfast.log.ReadOnlyDisk;
import io.holdfast.runtime.DataDirectory;
import io.holdfast.store.RocksStore;
import io.holdfast.store.StoreOptions;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/**
 * A cleanly stopped server: its store contains everything that its log contains. While this object is open, no server can start on the
 * directory.
 */
final class StoppedServer implements BackupSource, AutoCloseable {

    private final Disk.Lock log;
    private final RocksStore store;
    private final Snapshot.Header snapshot;

    private StoppedServer(Disk.Lock log, RocksStore store, Snapshot.Header snapshot) {
        this.log = log;
        this.store = store;
        this.snapshot = snapshot;
    }

    /**
     * Opens it.
     *
     * @throws BackupException  if it was not stopped cleanly, or is a node of a group
     * @throws StorageException if a server runs there, or log or store are damaged
     */
    static StoppedServer open(DataDirectory data) throws BackupException, StorageException {
        data.requireLogAndStore();
        if (SurvivingNode.isClusterNode(data)) {
            throw new BackupException(
                    data.root()
                            + " belongs to a cluster node, whose log alone does not show which entries are committed."
                            + " Start the node and take an online backup with --server, or add --quorum-lost");
        }
        ReadOnlyDisk disk = ReadOnlyDisk.open(data.log());
        Disk.Lock log = disk.lock();
        RocksStore store = new RocksStore(data.store(), StoreOptions.DEFAULT);
        boolean opened = false;
        try {
            LogReader.End end = new LogReader(disk, 0, (sequence, payload) -> {
            }).readLocked();
            Core core = store.recover();
            if (end.torn() != null || end.lastSequence() != core.sequence()) {
                throw new BackupException(
                        "the server on " + data.root() + " was not stopped cleanly: its store is at entry "
                                + core.sequence() + ", but its log ends with entry " + end.lastSequence()
                                + ". Start the server, stop it with SIGTERM, and wait for it to exit");
            }
            opened = true;
            return new StoppedServer(log, store, core.snapshot().header());
        } finally {
            if (!opened) {
                close(store, log);
            }
        }
    }

    private static void close(RocksStore store, Disk.Lock log) throws StorageException {
        try {
            store.close();
        } finally {
            log.close();
        }
    }

    @Override
    public CompletableFuture<Kept> keepAside() {
        try {
            Path kept = store.keepAside();
            return CompletableFuture.completedFuture(new Kept(kept, snapshot));
        } catch (StorageException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public void dropAside() throws StorageException {
        store.dropAside();
    }

    @Override
    public void close() throws StorageException {
        close(store, log);
    }
}
