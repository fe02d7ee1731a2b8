package io.holdfast.embedded;

import io.holdfast.engine.Log;
import io.holdfast.engine.StorageException;
import io.holdfast.engine.Store;
import java.nio.file.Path;

/** Provides durable storage for an embedded coordinator. Discovered with {@link java.util.ServiceLoader}. */
public interface StorageProvider {

    /** Log and store of one coordinator. */
    record Storage(Log log, Store store) {}

    /**
     * Opens the storage in a directory, creating it if necessary.
     *
     * @throws StorageException if the directory cannot be used
     */
    Storage open(Path folder) throws StorageException;
}
