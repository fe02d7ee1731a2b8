package io.holdfast.store;

import io.holdfast.core.Core;
import io.holdfast.core.Snapshot;
import io.holdfast.engine.StorageException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Checks everything in a store: the checksums of all blocks of all tables, the checksum of each row, and whether the
 * rows are consistent. Changes nothing, and keeps servers out meanwhile.
 * <p>
 * After damage, the check continues where it can, so that all damage is found at once; one fault may then be reported
 * more than once. For one {@link #run}, on one platform thread.
 */
public final class StoreCheck implements AutoCloseable {

    private final Path directory;
    private final StoreOptions options;
    private final Findings findings;
    private final StoreErrors errors;
    private @Nullable Closeable lock;
    private @Nullable Database db;

    public StoreCheck(Path directory, StoreOptions options, Findings findings) {
        this.directory = directory;
        this.options = options;
        this.findings = findings;
        this.errors = new StoreErrors(directory);
    }

    /** Checks the checksums of all blocks of all tables of a store, and nothing else. */
    public static void checkTables(Path directory, Findings findings) throws StorageException {
        new TableFiles(directory.resolve(RocksStore.DATABASE), findings, new StoreErrors(directory)).check();
    }

    /**
     * Checks.
     *
     * @return the core as of the last snapshot, a new one for a store without a snapshot; null if damage prevents its
     *         restoration
     * @throws StorageException of kind LOCKED if a server uses the store; of kind FAILED if the disk returns an error
     */
    public @Nullable Core run() throws StorageException {
        try {
            lock = DirectoryLock.takeToRead(directory.toRealPath());
        } catch (IOException e) {
            throw errors.failed("open the directory", e);
        }
        if (Files.exists(directory.resolve(RocksStore.DATABASE))) {
            checkTables(directory, findings);
        }
        try {
            return rows();
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.DAMAGED) {
                throw e;
            }
            findings.damaged(String.valueOf(e.getMessage()));
            return null;
        }
    }

    private @Nullable Core rows() throws StorageException {
        if (!StoreFile.existsIn(directory)) {
            throw errors.damaged("the file " + directory.resolve(StoreFile.NAME) + " is missing");
        }
        StoreFile file = StoreFile.read(directory, errors);
        if (file.snapshot() == StoreFile.CREATING) {
            findings.looked("snapshots (the store was never fully initialized and will be created at the next startup)",
                    0);
            return new Core();
        }
        Database opened = Database.openToRead(directory.resolve(RocksStore.DATABASE), options, errors);
        db = opened;
        Snapshot.Header header = LastSnapshot.of(opened, file, directory, errors);
        RowChecks rows = new RowChecks(opened, errors, findings);
        if (header == null) {
            rows.nothingIsThere();
            return new Core();
        }
        return new SnapshotCheck(header, rows).run();
    }

    @Override
    public void close() throws StorageException {
        try {
            if (db != null) {
                db.close();
                db = null;
            }
            if (lock != null) {
                lock.close();
                lock = null;
            }
        } catch (IOException e) {
            throw errors.failed("unlock the directory", e);
        }
    }
}
