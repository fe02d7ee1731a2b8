package io.holdfast.node.backup;

import io.holdfast.core.Snapshot;
import io.holdfast.engine.OfflineReplay;
import io.holdfast.engine.StorageException;
import io.holdfast.files.DurableFiles;
import io.holdfast.raft.RaftLogReader;
import io.holdfast.runtime.DataDirectory;
import io.holdfast.store.RocksStore;
import io.holdfast.store.StoreOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/** A stopped node of a cluster that has lost its quorum. Its whole log is applied to a copy of its store, so the node stays unchanged. */
final class SurvivingNode implements BackupSource {

    private final DataDirectory data;
    private final Path copy;

    /** @param copy a temporary directory */
    SurvivingNode(DataDirectory data, Path copy) {
        this.data = data;
        this.copy = copy;
    }

    static boolean isClusterNode(DataDirectory data) {
        return Files.exists(data.log().resolve("ratis"));
    }

    @Override
    public CompletableFuture<Kept> keepAside() {
        try (RaftLogReader log = new RaftLogReader(data.log())) {
            copyStore();
            try (RocksStore store = new RocksStore(copy, StoreOptions.DEFAULT)) {
                OfflineReplay replay = new OfflineReplay(store);
                Snapshot.Header snapshot = replay.finish(log.read(replay));
                return CompletableFuture.completedFuture(new Kept(store.keepAside(), snapshot));
            }
        } catch (IOException | StorageException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void copyStore() throws IOException {
        for (Path file : SummedFiles.below(data.store())) {
            Path target = copy.resolve(file);
            Files.createDirectories(target.resolveSibling("."));
            Files.copy(data.store().resolve(file), target);
        }
    }

    @Override
    public void dropAside() throws StorageException {
        try {
            DurableFiles.deleteAll(copy);
        } catch (IOException e) {
            throw new StorageException(StorageException.Kind.FAILED, "cannot delete " + copy, e);
        }
    }
}
