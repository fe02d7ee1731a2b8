package io.holdfast.embedded;

import io.holdfast.engine.Log;
import io.holdfast.engine.StorageException;
import io.holdfast.engine.Store;
import java.nio.file.Path;

/** Keeps an embedded coordinator in a folder. Found by {@link java.util.ServiceLoader}. */
public interface StorageProvider {

    /** Log and store of one coordinator. */
    record Storage(Log log, Store store) {}

    /** @throws StorageException if the folder cannot be used */
    Storage open(Path folder) throws StorageException;
}
