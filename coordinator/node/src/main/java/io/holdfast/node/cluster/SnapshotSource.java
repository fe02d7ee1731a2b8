package io.holdfast.node.cluster;

import io.holdfast.engine.StorageException;
import java.io.IOException;

/** Provides snapshots for other nodes. Thread-safe; one at a time. */
public interface SnapshotSource {

    /**
     * Takes a snapshot and keeps the store as of that snapshot until {@link #drop}. Blocks.
     *
     * @param withMark for a node without a log; only the leader can provide it
     * @throws IOException if none can be taken now; the message says why
     */
    OfferedSnapshot take(boolean withMark) throws IOException, InterruptedException;

    /** Releases the kept store. */
    void drop() throws StorageException;
}
