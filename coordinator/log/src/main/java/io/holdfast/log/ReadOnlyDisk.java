package io.holdfast.log;

import io.holdfast.engine.StorageException;
import io.holdfast.engine.StorageException.Kind;
import io.holdfast.files.ProcessLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A real directory that is never changed, not even its lock file. */
public final class ReadOnlyDisk implements Disk {

    private final Path directory;

    private ReadOnlyDisk(Path directory) {
        this.directory = directory;
    }

    /** @throws StorageException of kind FAILED if there is no such directory */
    public static ReadOnlyDisk open(Path directory) throws StorageException {
        try {
            if (!Files.isDirectory(directory)) {
                throw new StorageException(Kind.FAILED, "directory " + directory + " does not exist");
            }
            return new ReadOnlyDisk(directory.toRealPath());
        } catch (IOException e) {
            throw NioDisk.failed("cannot open", directory, e);
        }
    }

    @Override
    public String directory() {
        return directory.toString();
    }

    /** Keeps writers out, but not other readers. A directory without a lock file is not in use. */
    @Override
    public Lock lock() throws StorageException {
        try {
            return NioDisk.unlocking(ProcessLock.takeToRead(directory.resolve(NioDisk.LOCK_FILE)));
        } catch (IOException e) {
            throw NioDisk.notLocked(directory, e);
        }
    }

    @Override
    public List<String> list() throws StorageException {
        return NioDisk.list(directory);
    }

    @Override
    public DiskFile open(String name) throws StorageException {
        return NioFile.openToRead(directory.resolve(name));
    }

    @Override
    public DiskFile create(String name) {
        throw new IllegalStateException(directory + " is open read-only");
    }

    @Override
    public void syncDirectory() {
        throw new IllegalStateException(directory + " is open read-only");
    }
}
