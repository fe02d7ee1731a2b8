package io.holdfast.node.backup;

import io.holdfast.engine.StorageException;
import io.holdfast.runtime.DataDirectory;
import io.holdfast.runtime.process.OwnerOnly;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A complete backup of a server that does not run.
 *
 * @param lastEntry the last log entry that it contains
 * @param bytes     its size
 */
public record StoppedBackup(long lastEntry, long bytes) {

    /** Every complete backup has a file of this name. */
    public static final String MANIFEST = BackupManifest.NAME;

    /**
     * Takes it.
     *
     * @param data the data directory of a server that was stopped with SIGTERM and has ended
     * @param to   the directory of the new backup; it must not exist
     * @throws BackupException  if the server was not stopped cleanly, or the backup cannot be written
     * @throws StorageException if a server runs there, or log or store are damaged
     */
    public static StoppedBackup take(Path data, Path to) throws BackupException, StorageException {
        Path directory = newDirectory(to);
        try (StoppedServer server = StoppedServer.open(new DataDirectory(data.toAbsolutePath().normalize()))) {
            return write(server, data, directory);
        }
    }

    /** Like {@link #take}, for a stopped node of a cluster without a quorum. It includes every entry of that node's log. */
    public static StoppedBackup ofSurvivor(Path data, Path to) throws BackupException, StorageException {
        Path directory = newDirectory(to);
        DataDirectory node = new DataDirectory(data.toAbsolutePath().normalize());
        node.requireLogAndStore();
        if (!SurvivingNode.isClusterNode(node)) {
            throw new BackupException(node.root() + " does not belong to a cluster node: omit --quorum-lost");
        }
        return write(new SurvivingNode(node, newDirectory(Path.of(directory + ".replay"))), data, directory);
    }

    private static Path newDirectory(Path to) throws BackupException {
        OwnerOnly.fromNowOn();
        Path directory = to.toAbsolutePath().normalize();
        if (Files.exists(directory)) {
            throw new BackupException(directory + " already exists: specify a new directory");
        }
        return directory;
    }

    private static StoppedBackup write(BackupSource source, Path data, Path directory) throws BackupException {
        Backup backup = new Backup(source, data, directory, 0);
        backup.run();
        if (backup.phase() != Backup.Phase.DONE) {
            throw new BackupException("the backup failed: " + backup.failure());
        }
        return new StoppedBackup(backup.snapshot(), backup.bytes());
    }
}
