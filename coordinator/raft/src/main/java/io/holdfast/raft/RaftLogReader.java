package io.holdfast.raft;

import io.holdfast.engine.Log;
import io.holdfast.engine.StorageException;
import io.holdfast.engine.group.GroupId;
import java.nio.file.Path;

/** Reads the log of a stopped node, which cannot start until this is closed. Owned by one thread. */
public final class RaftLogReader implements AutoCloseable {

    private final RaftDirectory directory;

    /** @throws StorageException if the node is running */
    public RaftLogReader(Path log) throws StorageException {
        directory = RaftDirectory.open(log, GroupId.NONE);
    }

    /**
     * Visits the entries that are not released, including a last one that may never have been committed.
     *
     * @return the sequence of the last entry
     */
    public long read(Log.EntryVisitor visitor) throws StorageException {
        SnapshotFile.Content content = new SnapshotFile(directory).read();
        if (content == null) {
            throw directory.damaged("the position of its first entry is missing");
        }
        LogScan scan = LogScan.of(directory, content.snapshot());
        boolean isReleased = content.origin() == SnapshotFile.Origin.RELEASED && content.snapshot().index() >= 0;
        if (isReleased ? !scan.holdsSnapshot() : !scan.fits()) {
            throw directory.damaged("its entries do not continue after entry " + content.snapshot().sequence());
        }
        return LogScan.of(directory, content.snapshot(), visitor).lastSequence();
    }

    @Override
    public void close() throws StorageException {
        directory.close();
    }
}
