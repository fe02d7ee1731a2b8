package io.holdfast.node.engine;

import io.holdfast.engine.StorageException;
import io.holdfast.engine.StorageException.Kind;
import io.holdfast.files.InUseException;
import io.holdfast.files.ProcessLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Keeps a second process away from the directory of a node, also while a snapshot replaces its store. */
final class NodeLock implements AutoCloseable {

    private final ProcessLock lock;

    private NodeLock(ProcessLock lock) {
        this.lock = lock;
    }

    /** @throws StorageException of kind LOCKED if another process has the lock */
    static NodeLock take(Path data) throws StorageException {
        Path path = data.resolve("node.lock");
        try {
            Files.createDirectories(data);
            return new NodeLock(ProcessLock.take(path));
        } catch (InUseException e) {
            throw new StorageException(Kind.LOCKED, "directory " + data + " is in use by " + e.owner()
                    + "; stop that process or use another directory");
        } catch (IOException e) {
            throw new StorageException(Kind.FAILED, path + " cannot be locked: " + e, e);
        }
    }

    @Override
    public void close() throws StorageException {
        try {
            lock.close();
        } catch (IOException e) {
            throw new StorageException(Kind.FAILED, "cannot release the node lock: " + e, e);
        }
    }
}
