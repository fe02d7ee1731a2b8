package io.holdfast.engine;

import java.nio.ByteBuffer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Port: the order of entries on which a group of nodes agrees. Every node receives the same entries in the same order.
 * One node at a time leads, and only the leader proposes. A single node always leads ({@link OneCopy}).
 * <p>
 * Its promises: an entry that any node has received is durable in the group, and every node receives it eventually. If
 * two nodes believe that they lead, at most one of them gets entries committed or reads confirmed. A leader has
 * received every entry of earlier leaders. A proposal that has not come back may be lost, or may be committed later by
 * another leader.
 * <p>
 * Lifecycle: {@link #recover} once, then {@link #take} and, while leading, {@link #propose}, then {@link #close}. Owned
 * by one thread, except {@link #confirmRead}.
 */
public interface ReplicatedLog extends AutoCloseable {

    /** The events that a node receives, in order. */
    sealed interface Event {

        /**
         * An entry is durable in the group.
         *
         * @param sequence one more than that of the entry before
         * @param payload  read only, valid until the next {@link #take}; empty if it is this node's own
         * @param own      whether it is this node's last proposal of its present leadership
         */
        record Committed(long sequence, ByteBuffer payload, boolean own) implements Event {}

        /** This node leads, and has received all entries of earlier leaders. */
        record Leads() implements Event {}

        /** This node no longer leads. Its last proposal may still arrive, as an entry of another node. */
        record Follows() implements Event {}
    }

    /** As {@link Log#recover(long, Log.EntryVisitor)}; entries that may not be durable yet arrive by {@link #take}. */
    long recover(long after, Log.EntryVisitor visitor) throws StorageException;

    /** Whether other nodes, perhaps of an earlier release, read the same entries. */
    default boolean isShared() {
        return true;
    }

    /** Sets the wakeup to signal when there is an event to take. Called once, after {@link #recover}. */
    void wake(Wakeup agent);

    /**
     * The next event; null if there is none yet.
     *
     * @throws StorageException if this node's part of the log has failed: the node has to end
     */
    @Nullable
    Event take() throws StorageException;

    /** Whether {@link #take} has something. */
    boolean hasNext();

    /**
     * Proposes an entry. Allowed only while leading, and only after the previous proposal has come back.
     *
     * @param sequence one more than that of the last entry told
     * @param payload  from position to limit; not kept after the call
     * @throws StorageException if the entry does not fit or the write failed; its outcome is then unknown
     */
    void propose(long sequence, ByteBuffer payload) throws StorageException;

    /**
     * Finds out whether this node led at some moment after the call. Thread-safe.
     *
     * @param told called once, on any thread, possibly before this returns: with the last entry that was committed by
     *             that moment, so that a state that includes it is not stale; with -1 if this node did not lead, or
     *             that is unknown
     */
    void confirmRead(LongConsumer told);

    /** As {@link Log#releaseThrough}. */
    void releaseThrough(long sequence) throws StorageException;

    /** As {@link Log#freeBytes}. */
    long freeBytes();

    /** As {@link Log#maxEntryBytes}. */
    int maxEntryBytes();

    /** As {@link Log#close}. */
    @Override
    void close() throws StorageException;
}
