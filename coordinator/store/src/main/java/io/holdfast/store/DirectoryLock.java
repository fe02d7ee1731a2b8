package io.holdfast.store;

import io.holdfast.engine.StorageException;
import io.holdfast.engine.StorageException.Kind;
import io.holdfast.files.InUseException;
import io.holdfast.files.ProcessLock;
import java.io.IOException;
import java.nio.file.Path;

/** Locks a directory against other processes and other stores of this process. */
final class DirectoryLock {

    static final String FILE = "LOCK";

    private DirectoryLock() {
    }

    static ProcessLock take(Path directory) throws StorageException, IOException {
        try {
            return ProcessLock.take(directory.resolve(FILE));
        } catch (InUseException e) {
            throw locked(directory, e);
        }
    }

    /** Keeps writers out without writing: a directory without a lock file is not in use. */
    static ProcessLock takeToRead(Path directory) throws StorageException, IOException {
        try {
            return ProcessLock.takeToRead(directory.resolve(FILE));
        } catch (InUseException e) {
            throw locked(directory, e);
        }
    }

    private static StorageException locked(Path directory, InUseException inUse) {
        return new StorageException(Kind.LOCKED, "directory " + directory + " is in use by " + inUse.owner()
                + "; stop that process or use another directory");
    }
}
