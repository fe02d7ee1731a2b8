package io.holdfast.embedded.store;

import io.holdfast.embedded.StorageProvider;
import io.holdfast.engine.StorageException;
import io.holdfast.log.FileLog;
import io.holdfast.log.FileLogOptions;
import io.holdfast.log.NioDisk;
import io.holdfast.store.RocksStore;
import io.holdfast.store.StoreOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.random.RandomGenerator;

/**
 * Stores an embedded coordinator in the directory named by {@code holdfast.data}. The format is that of a server, so
 * {@code holdfast server --data DIR} can take over the directory.
 */
public final class FolderStorage implements StorageProvider {

    /** Called by {@link java.util.ServiceLoader}. */
    public FolderStorage() {
    }

    /** Payloads are data of the application: no other user may read them. */
    private static void createForOwner(Path folder) throws StorageException {
        try {
            if (!Files.exists(folder)) {
                Files.createDirectories(folder);
                Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
            }
        } catch (IOException e) {
            throw new StorageException(StorageException.Kind.FAILED, "folder " + folder + " cannot be created: " + e,
                    e);
        } catch (UnsupportedOperationException e) {
            // This file system has no such permissions.
        }
    }

    @Override
    public Storage open(Path folder) throws StorageException {
        createForOwner(folder);
        FileLog log = new FileLog(NioDisk.open(folder.resolve("log")), FileLogOptions.DEFAULT,
                RandomGenerator.getDefault(), FileLog.ASIDE);
        return new Storage(log, new RocksStore(folder.resolve("store"), StoreOptions.DEFAULT));
    }
}
