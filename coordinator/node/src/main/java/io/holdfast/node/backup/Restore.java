package io.holdfast.node.backup;

import io.holdfast.core.Command;
import io.holdfast.core.Core;
import io.holdfast.engine.Replay;
import io.holdfast.engine.StorageException;
import io.holdfast.engine.codec.CommandEncoder;
import io.holdfast.engine.codec.EntryWriter;
import io.holdfast.files.DurableFiles;
import io.holdfast.log.FileLog;
import io.holdfast.log.FileLogOptions;
import io.holdfast.log.NioDisk;
import io.holdfast.node.cluster.Foundation;
import io.holdfast.node.cluster.FoundationFile;
import io.holdfast.node.data.RestoreMarker;
import io.holdfast.node.data.VerifyReport;
import io.holdfast.runtime.DataDirectory;
import io.holdfast.runtime.process.OwnerOnly;
import io.holdfast.store.RocksStore;
import io.holdfast.store.StoreCheck;
import io.holdfast.store.StoreOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Creates a data directory from a backup. It writes nothing before every checksum has been compared. From then until the end a marker file
 * keeps servers from starting there.
 * <p>
 * The new log begins with the entry after the snapshot: a boot entry whose number is far above that of the backup. So the log is not empty,
 * which a start would refuse, and the epochs of calls are higher than any that were used after the backup was taken.
 * <p>
 * For a group there is no log: the founders begin it together, and it must not hold an entry of a single node. Instead the boot is applied to the
 * store. The last step writes a file that names the backup; without this file no node starts there.
 */
final class Restore {

    private static final String STORE = "store/";
    private static final SummedFiles.Steps NO_STEPS = bytes -> {
    };

    private final Path backup;
    private final DataDirectory data;
    private final RestorePurpose purpose;
    private final VerifyReport report;
    private final Consumer<String> say;

    /** @param say receives messages for the operator */
    Restore(Path backup, DataDirectory data, RestorePurpose purpose, VerifyReport report, Consumer<String> say) {
        this.backup = backup;
        this.data = data;
        this.purpose = purpose;
        this.report = report;
        this.say = say;
    }

    void run() throws BackupException, IOException, StorageException {
        BackupManifest manifest = BackupManifest.read(backup);
        say.accept("backup up to entry " + manifest.snapshot() + ", taken at "
                + Instant.ofEpochMilli(manifest.wallMillis()) + ", with " + manifest.unfinished()
                + " unfinished transactions");
        long bytes = checkAll(manifest);
        say.accept(manifest.files().size() + " files, " + bytes + " bytes: all checksums match");
        requireEmptyTarget();
        requireRoom(bytes + FileLogOptions.DEFAULT.segmentBytes());
        try {
            write(manifest);
        } catch (IOException | StorageException | BackupException e) {
            throw new BackupException("the restore failed: " + (e instanceof IOException ? e : e.getMessage())
                    + ". The data directory " + data.root() + " is unusable: delete it", e);
        }
        OwnerOnly.warningAbout(data.root()).ifPresent(say);
        warn(manifest);
    }

    private void write(BackupManifest manifest) throws IOException, StorageException, BackupException {
        Path marker = data.store().resolve(RocksStore.RESTORING);
        Files.createDirectories(data.store());
        Files.createFile(marker);
        DurableFiles.syncDirectories(data.root());
        copyAll(manifest);
        Core core = restoredCore(manifest);
        switch (purpose) {
            case SINGLE_SERVER -> {
                begin(core);
                new RestoreMarker(data).create();
                new HoldAfterRestore(data).schedule();
                Files.delete(marker);
            }
            case GROUP -> {
                Files.delete(marker);
                long sequence = new HoldAfterRestore(data).applyToStore(core, boot(core, 0));
                new FoundationFile(data.root()).write(new Foundation(manifest.sha256(), sequence));
            }
        }
        DurableFiles.syncDirectories(data.root());
        DurableFiles.syncDirectory(data.root().resolveSibling("."));
    }

    private long checkAll(BackupManifest manifest) throws IOException, BackupException {
        long bytes = 0;
        if (manifest.files().isEmpty()) {
            throw new BackupException("the backup is damaged: its manifest lists no files");
        }
        for (Map.Entry<String, String> file : new TreeMap<>(manifest.files()).entrySet()) {
            Path path = backup.resolve(file.getKey());
            if (!file.getKey().startsWith(STORE) && !file.getKey().startsWith(DataDirectory.AUDIT + "/")
                    && !DataDirectory.STATE_FILES.contains(file.getKey())) {
                throw new BackupException(
                        "the backup is damaged: its manifest lists the invalid path " + file.getKey());
            }
            if (!Files.isRegularFile(path)) {
                throw new BackupException("the backup is damaged: " + path + " is missing");
            }
            if (!SummedFiles.sum(path, NO_STEPS).equals(file.getValue())) {
                throw new BackupException("the backup is damaged: " + path + " does not match its SHA-256");
            }
            bytes += Files.size(path);
        }
        return bytes;
    }

    /** A new file system contains the directory lost+found. */
    private void requireEmptyTarget() throws IOException, BackupException {
        if (!Files.exists(data.root())) {
            return;
        }
        try (Stream<Path> files = Files.list(data.root())) {
            List<String> there = files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> !name.equals("lost+found")).sorted().toList();
            if (!there.isEmpty()) {
                throw new BackupException(data.root() + " is not empty (it contains " + there
                        + "): restore into an empty directory, or move the contents elsewhere");
            }
        }
    }

    private void requireRoom(long bytes) throws IOException, BackupException {
        Files.createDirectories(data.root());
        long free = data.root().toFile().getUsableSpace();
        if (free < bytes) {
            throw new BackupException("not enough disk space to restore: " + bytes + " bytes are required, but "
                    + data.root() + " has " + free + " available");
        }
    }

    private void copyAll(BackupManifest manifest) throws IOException, BackupException {
        for (Map.Entry<String, String> file : new TreeMap<>(manifest.files()).entrySet()) {
            Path to = data.root().resolve(file.getKey());
            Files.createDirectories(to.resolveSibling("."));
            if (!SummedFiles.copy(backup.resolve(file.getKey()), to, NO_STEPS).equals(file.getValue())) {
                throw new BackupException(backup.resolve(file.getKey()) + " changed while it was being copied");
            }
        }
    }

    private Core restoredCore(BackupManifest manifest) throws StorageException, BackupException {
        try (StoreCheck check = new StoreCheck(data.store(), StoreOptions.DEFAULT, report)) {
            Core core = check.run();
            if (!report.end() || core == null || core.sequence() != manifest.snapshot()) {
                throw new BackupException(
                        "the store in the backup is damaged, although all backup checksums match. The"
                                + " data directory " + data.root() + " is unusable: delete it");
            }
            return core;
        }
    }

    private static Command.Boot boot(Core backup, long idSalt) {
        return new Command.Boot(backup.bootNumber() + Replay.BOOTS_SKIPPED, idSalt, backup.limits());
    }

    private void begin(Core core) throws StorageException {
        RandomGenerator random = RandomGenerator.of("L64X128MixRandom");
        NioDisk disk = NioDisk.open(data.log());
        FileLog.createAfter(core.sequence(), disk, FileLogOptions.DEFAULT, random);
        Command boot = boot(core, random.nextLong());
        try (FileLog log = new FileLog(disk, FileLogOptions.DEFAULT, random)) {
            log.recover((sequence, payload) -> {
            });
            log.append(core.sequence() + 1, new EntryWriter().write(core.nowMillis(), System.currentTimeMillis(),
                    List.of(CommandEncoder.encode(boot))));
        }
    }

    private void warn(BackupManifest manifest) {
        say.accept("restored to " + data.root() + switch (purpose) {
            case SINGLE_SERVER -> "";
            case GROUP -> " for a cluster node that bootstraps from backup " + manifest.sha256()
                    + ". Restore the same backup on every other node, then start all nodes: see"
                    + " docs/operations/cluster.md";
        });
        say.accept("WARNING: the restored data does not include anything that happened after entry "
                + manifest.snapshot() + " (" + Instant.ofEpochMilli(manifest.wallMillis()) + ").");
        say.accept("Later transactions are lost. The " + manifest.unfinished()
                + " that were unfinished then are held until you release them: see holdfast tx list --held.");
        say.accept("Topic subscriptions are also those of the backup: repeat later changes before clients publish.");
        say.accept(
                "Never run the restored server and the original server at the same time. Before you start"
                        + " it, read \"After a restore\" in docs/operations/backup.md.");
    }
}
