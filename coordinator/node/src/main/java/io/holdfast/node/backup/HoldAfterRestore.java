package io.holdfast.node.backup;

import io.holdfast.core.Command;
import io.holdfast.core.Core;
import io.holdfast.core.Hold;
import io.holdfast.core.Snapshot;
import io.holdfast.engine.OfflineReplay;
import io.holdfast.engine.StorageException;
import io.holdfast.engine.codec.CommandEncoder;
import io.holdfast.engine.codec.EntryWriter;
import io.holdfast.files.DurableFiles;
import io.holdfast.log.FileLog;
import io.holdfast.log.FileLogOptions;
import io.holdfast.log.NioDisk;
import io.holdfast.runtime.DataDirectory;
import io.holdfast.store.RocksStore;
import io.holdfast.store.StoreOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Holds the unfinished transactions of a restored directory before an engine runs on it. The entry repeats the engine time of the one before
 * it, so no timer fires first.
 */
public record HoldAfterRestore(DataDirectory data) {

    private static final List<Command> HOLD = List.of(new Command.Activate(Hold.SINCE_VERSION),
            new Command.HoldUnfinished());

    /** For a single server, the entry waits for the first start, because an operator may replace the new log with the old one. */
    void schedule() throws IOException {
        DurableFiles.create(marker(), new byte[0]);
    }

    /** Appends the entry to the log of a single server, if that is scheduled. Repeating it after a crash is harmless. */
    public void applyIfScheduled(RandomGenerator random) throws StorageException {
        if (Files.notExists(marker())) {
            return;
        }
        try (FileLog log = new FileLog(NioDisk.open(data.log()), FileLogOptions.DEFAULT, random);
                RocksStore store = new RocksStore(data.store(), StoreOptions.DEFAULT)) {
            OfflineReplay replay = new OfflineReplay(store);
            Snapshot.Header last = replay.finish(log.recover(replay));
            log.append(last.sequence() + 1, entry(last.nowMillis(), System.currentTimeMillis(), HOLD.stream()));
            Files.delete(marker());
            DurableFiles.syncDirectory(data.root());
        } catch (IOException e) {
            throw new StorageException(StorageException.Kind.FAILED, "cannot delete " + marker() + ": " + e, e);
        }
    }

    /**
     * Applies the entry to the store of a cluster node, which has no log yet. The result is identical on every node.
     *
     * @param backup the state in the store
     * @return the sequence of the entry
     */
    long applyToStore(Core backup, Command.Boot boot) throws StorageException {
        long sequence = backup.sequence() + 1;
        try (RocksStore store = new RocksStore(data.store(), StoreOptions.DEFAULT)) {
            OfflineReplay replay = new OfflineReplay(store);
            replay.entry(sequence,
                    entry(backup.nowMillis(), backup.wallMillis(), Stream.concat(Stream.of(boot), HOLD.stream())));
            return replay.finish(sequence).sequence();
        }
    }

    private static ByteBuffer entry(long nowMillis, long wallMillis, Stream<Command> commands) {
        return new EntryWriter().write(nowMillis, wallMillis, commands.map(CommandEncoder::encode).toList());
    }

    private Path marker() {
        return data.root().resolve("hold-at-first-start");
    }
}
