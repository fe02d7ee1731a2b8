package io.holdfast.engine;

import io.holdfast.api.State;
import io.holdfast.core.Core;
import io.holdfast.core.Finished;
import io.holdfast.core.Outcome.PayloadKind;
import io.holdfast.core.Outcome.StoredPayload;
import io.holdfast.core.Payload;
import io.holdfast.core.Snapshot;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Port: the data that the log need not keep: the last snapshot, the archive of finished transactions, and payloads that
 * have left the heap.
 * <p>
 * Only a {@link #snapshot} makes data durable, all of it at once. After a crash the store is as the last completed
 * snapshot left it; a snapshot during which the process died counts entirely or not at all. Replaying the log adds the
 * transactions that were archived after it again.
 * <p>
 * Lifecycle: {@link #recover} once, then the other methods, then {@link #close}. Owned by one thread, except
 * {@link #body}, which any thread may call until {@link #close}.
 */
public interface Store extends AutoCloseable {

    /**
     * Opens the store.
     *
     * @return the core as of the last snapshot; a fresh one for a new store. The archive holds nothing that finished later
     * @throws StorageException if the files are damaged, locked, or written by a newer build
     */
    Core recover() throws StorageException;

    /**
     * Adds finished transactions, in the order of finishing, without gaps. {@link #find} and {@link #scan} return them
     * from now on.
     */
    void archive(List<Finished> finished) throws StorageException;

    /**
     * Makes a snapshot, the archive up to it, and payloads durable, all at once. If this throws, the outcome is
     * unknown, and only {@link #close} may follow.
     *
     * @param bodies payloads of transactions in the snapshot; those of the removed ones are dropped
     */
    void snapshot(Snapshot snapshot, List<StoredPayload> bodies) throws StorageException;

    /** The finished transaction of this gid; null if the archive holds none, or no longer. */
    @Nullable
    Finished find(String gid) throws StorageException;

    /** The finished transaction that has this business key; null as for {@link #find}. */
    @Nullable
    Finished findByBusinessKey(String businessKey) throws StorageException;

    /** Visits the archive in the order of finishing, until {@code visitor} returns false. */
    void scan(long fromFinishedOrdinal, FinishedVisitor visitor) throws StorageException;

    /** Receives one finished transaction; returns whether to continue. */
    interface FinishedVisitor {
        boolean visit(Finished finished);
    }

    /** A payload that a snapshot has stored; null if there is none. Thread-safe. */
    @Nullable
    Payload body(String gid, int branchIndex, PayloadKind kind) throws StorageException;

    /**
     * Removes finished transactions of one outcome, oldest first, until it meets one that has to stay.
     *
     * @param finishedBeforeWallMillis wall time; transactions that finished at or after it stay
     * @param keepFromFinishedOrdinal  transactions from this position on stay, because the core still has them
     * @param max                      approximate maximum for one call, so that others do not wait long for the store
     * @return how many were removed; 0 if there is nothing to remove
     */
    int expire(State outcome, long finishedBeforeWallMillis, long keepFromFinishedOrdinal, int max)
            throws StorageException;

    /** Bytes that the disk can still take. Thread-safe. */
    long freeBytes();

    /** Releases the files. Changes since the last snapshot are lost, as after a crash. Safe to call twice. */
    @Override
    void close() throws StorageException;
}
