package io.holdfast.node.backup;

import io.holdfast.admission.audit.AuditStore;
import io.holdfast.core.Snapshot;
import io.holdfast.engine.StorageException;
import io.holdfast.files.DurableFiles;
import io.holdfast.node.backup.BackupSource.Kept;
import io.holdfast.runtime.DataDirectory;
import io.holdfast.store.Findings;
import io.holdfast.store.StoreCheck;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One backup: copies the store as of a snapshot, and the other state files, into a directory whose name marks it as incomplete until the copy is done.
 * Runs on its own thread, which may be interrupted; its progress can be read from any thread.
 */
final class Backup implements Runnable {

    /** Suffix of the directory name until the backup is complete. */
    static final String INCOMPLETE = ".incomplete";
    private static final String STORE = "store";

    /** Progress of the backup. */
    enum Phase {
        RUNNING, DONE, FAILED
    }

    private final BackupSource source;
    private final Path data;
    private final Path directory;
    private final Path incomplete;
    private final long keepFreeBytes;
    private final AtomicLong copied = new AtomicLong();
    private volatile long bytes;
    private volatile Phase phase = Phase.RUNNING;
    private volatile String failure = "";
    private volatile long snapshot;

    /**
     * @param data          the data directory of the source
     * @param keepFreeBytes space that stays free on the disk of the backup
     */
    Backup(BackupSource source, Path data, Path directory, long keepFreeBytes) {
        this.data = data;
        this.source = source;
        this.directory = directory;
        this.incomplete = directory.resolveSibling(directory.getFileName() + INCOMPLETE);
        this.keepFreeBytes = keepFreeBytes;
    }

    @Override
    public void run() {
        try {
            DurableFiles.deleteAll(incomplete);
            Files.createDirectories(incomplete);
            try {
                copyAll(keepAside());
            } finally {
                source.dropAside();
            }
            DurableFiles.move(incomplete, directory);
            phase = Phase.DONE;
        } catch (BackupException | IOException | StorageException | RuntimeException e) {
            fail(e);
        }
    }

    private Kept keepAside() throws BackupException {
        try {
            return source.keepAside().get();
        } catch (ExecutionException e) {
            throw new BackupException("cannot create a snapshot for the backup: " + (e.getCause() == null
                    ? e.getMessage()
                    : e.getCause().getMessage()), e);
        } catch (InterruptedException e) {
            throw new BackupException("the server is shutting down", e);
        }
    }

    private void copyAll(Kept kept) throws IOException, BackupException, StorageException {
        Snapshot.Header header = kept.snapshot();
        snapshot = header.sequence();
        Map<String, Path> files = new TreeMap<>();
        for (Path file : SummedFiles.below(kept.store())) {
            files.put(STORE + "/" + file, kept.store().resolve(file));
        }
        for (String name : DataDirectory.STATE_FILES) {
            if (!Files.notExists(data.resolve(name))) {
                files.put(name, data.resolve(name));
            }
        }
        long total = 0;
        for (Path file : files.values()) {
            total += Files.size(file);
        }
        bytes = total;
        requireRoom(total);
        Map<String, String> sums = new TreeMap<>();
        for (Map.Entry<String, Path> file : files.entrySet()) {
            Path to = incomplete.resolve(file.getKey());
            Files.createDirectories(to.resolveSibling("."));
            sums.put(file.getKey(), SummedFiles.copy(file.getValue(), to, this::step));
        }
        copyAuditRecords(sums);
        requireWholeTables();
        DurableFiles.syncDirectories(incomplete);
        new BackupManifest(header.sequence(), header.wallMillis(), header.createdOrdinals() - header.finishedOrdinals(),
                sums)
                .write(incomplete);
    }

    private void copyAuditRecords(Map<String, String> sums) throws IOException, BackupException {
        Path records = data.resolve(DataDirectory.AUDIT);
        if (!Files.isDirectory(records)) {
            return;
        }
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(records, AuditStore.FILES)) {
            files.forEach(file -> names.add(DataDirectory.AUDIT + "/" + file.getFileName()));
        }
        Files.createDirectories(incomplete.resolve(DataDirectory.AUDIT));
        for (String name : names) {
            try {
                sums.put(name, SummedFiles.copy(data.resolve(name), incomplete.resolve(name), this::requireRoom));
            } catch (NoSuchFileException expired) {
                // The server has just deleted its oldest records.
            }
        }
    }

    /** Checks the store first: a damaged table would be copied with a valid checksum, and could replace a good backup. */
    private void requireWholeTables() throws StorageException, BackupException {
        List<String> damages = new ArrayList<>();
        StoreCheck.checkTables(incomplete.resolve(STORE), new Findings() {
            @Override
            public void damaged(String what) {
                damages.add(what);
            }

            @Override
            public void looking(String kind, long count) {
                // Progress is not reported.
            }

            @Override
            public void looked(String kind, long count) {
                // Progress is not reported.
            }
        });
        if (!damages.isEmpty()) {
            throw new BackupException(
                    "cannot back up a damaged store: " + damages.getFirst().replace(incomplete.toString(), "...")
                            + (damages.size() == 1
                                    ? ""
                                    : ", and " + (damages.size() - 1) + " more tables"));
        }
    }

    private void step(long more) throws BackupException {
        if (Thread.currentThread().isInterrupted()) {
            throw new BackupException("the server is shutting down");
        }
        requireRoom(more);
        copied.addAndGet(more);
    }

    private void requireRoom(long more) throws BackupException {
        long free = incomplete.toFile().getUsableSpace();
        if (free - more < keepFreeBytes) {
            throw new BackupException("not enough disk space for the backup: " + more + " more bytes are required, but "
                    + incomplete.getParent() + " has " + free + " available"
                    + (keepFreeBytes == 0 ? "" : ", of which " + keepFreeBytes + " are reserved for the server"));
        }
    }

    private void fail(Exception cause) {
        String why = cause instanceof BackupException || cause instanceof StorageException
                ? String.valueOf(cause.getMessage())
                : "the backup cannot be written: " + cause;
        try {
            DurableFiles.deleteAll(incomplete);
        } catch (IOException e) {
            why += "; delete the incomplete backup in " + incomplete;
        }
        failure = why;
        phase = Phase.FAILED;
    }

    Path directory() {
        return directory;
    }

    Phase phase() {
        return phase;
    }

    /** Why it failed; empty if it did not fail. */
    String failure() {
        return failure;
    }

    /** The last log entry that the backup contains; 0 until known. */
    long snapshot() {
        return snapshot;
    }

    /** Bytes to copy; 0 until known. */
    long bytes() {
        return bytes;
    }

    long copiedBytes() {
        return copied.get();
    }
}
