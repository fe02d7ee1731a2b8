package io.holdfast.log;

import io.holdfast.engine.StorageException;
import java.util.List;

/**
 * Port: the files of one directory. Not thread-safe; owned by the thread that owns the log.
 * <p>
 * Every error of the disk is a {@link StorageException} of kind FAILED that names the file.
 */
public interface Disk {

    /** The directory, for messages. */
    String directory();

    /**
     * Locks the directory for this process alone, until the lock is closed or the process ends.
     *
     * @throws StorageException of kind LOCKED if another process holds the lock
     */
    Lock lock() throws StorageException;

    /** Names of all files, sorted. */
    List<String> list() throws StorageException;

    /** Opens a file that exists. */
    DiskFile open(String name) throws StorageException;

    /** Creates an empty file that does not exist. A crash may remove it again until {@link #syncDirectory}. */
    DiskFile create(String name) throws StorageException;

    /** Makes durable which files were created and removed. */
    void syncDirectory() throws StorageException;

    /** The lock on the directory. */
    interface Lock extends AutoCloseable {
        /** Releases the lock. Safe to call twice. */
        @Override
        void close() throws StorageException;
    }
}
