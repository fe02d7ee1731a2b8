package io.holdfast.log;

import io.holdfast.engine.StorageException;
import io.holdfast.engine.StorageException.Kind;
import io.holdfast.files.DurableFiles;
import io.holdfast.files.InUseException;
import io.holdfast.files.ProcessLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/**
 * A real directory.
 * <p>
 * The thread that uses it must not be interrupted: Java then closes the file channel, and the log ends.
 */
public final class NioDisk implements Disk {

    static final String LOCK_FILE = "LOCK";

    private final Path directory;

    private NioDisk(Path directory) {
        this.directory = directory;
    }

    /** Opens the directory; creates it, durably, if it does not exist. */
    public static NioDisk open(Path directory) throws StorageException {
        try {
            DurableFiles.createDirectories(directory);
            return new NioDisk(directory.toRealPath());
        } catch (IOException e) {
            throw failed("cannot create or open", directory, e);
        }
    }

    @Override
    public String directory() {
        return directory.toString();
    }

    @Override
    public Lock lock() throws StorageException {
        try {
            return unlocking(ProcessLock.take(directory.resolve(LOCK_FILE)));
        } catch (IOException e) {
            throw notLocked(directory, e);
        }
    }

    static Lock unlocking(ProcessLock lock) {
        return () -> {
            try {
                lock.close();
            } catch (IOException e) {
                throw new StorageException(Kind.FAILED, "cannot release the log lock: " + e, e);
            }
        };
    }

    static StorageException notLocked(Path directory, IOException why) {
        return why instanceof InUseException inUse
                ? new StorageException(Kind.LOCKED,
                        "directory " + directory + " is in use by " + inUse.owner()
                                + "; stop that process or use another directory")
                : failed("cannot lock", directory.resolve(LOCK_FILE), why);
    }

    @Override
    public List<String> list() throws StorageException {
        return list(directory);
    }

    static List<String> list(Path directory) throws StorageException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName())).sorted().toList();
        } catch (IOException e) {
            throw failed("cannot list", directory, e);
        }
    }

    @Override
    public DiskFile open(String name) throws StorageException {
        return NioFile.open(directory.resolve(name));
    }

    @Override
    public DiskFile create(String name) throws StorageException {
        return NioFile.open(directory.resolve(name), StandardOpenOption.CREATE_NEW);
    }

    @Override
    public void syncDirectory() throws StorageException {
        try {
            DurableFiles.syncDirectory(directory);
        } catch (IOException e) {
            throw failed("cannot sync", directory, e);
        }
    }

    static StorageException failed(String what, Path file, IOException cause) {
        String reason = cause.getMessage() == null ? "" : ": " + cause.getMessage();
        return new StorageException(Kind.FAILED,
                what + " " + file + ": " + cause.getClass().getSimpleName() + reason, cause);
    }
}
