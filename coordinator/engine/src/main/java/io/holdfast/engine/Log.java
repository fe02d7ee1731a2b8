package io.holdfast.engine;

import java.nio.ByteBuffer;

/**
 * Port: the durable, ordered log of entries, from which the whole state of a node follows.
 * <p>
 * Lifecycle: {@link #recover} once, then {@link #append} any number of times, then {@link #close}. Owned by one thread.
 */
public interface Log extends AutoCloseable {

    /**
     * Visits the entries in order and prepares for {@link #append}. Every visited entry is durable: the last one is
     * written and synced again before its visit, because the process that wrote it may have died before its sync.
     *
     * @param after   entries up to this one are not visited, because a snapshot contains their effects. The first one
     *                visited may be later than the next, if earlier ones were released
     * @return the sequence of the last entry; 0 for a new log
     * @throws StorageException if the files are damaged, end before entry {@code after}, or are in use by another
     *                          process
     */
    long recover(long after, EntryVisitor visitor) throws StorageException;

    /** As {@link #recover(long, EntryVisitor)}, for all entries that are left. */
    default long recover(EntryVisitor visitor) throws StorageException {
        return recover(0, visitor);
    }

    /**
     * Appends one entry. The entry is durable when this returns. If this throws, the outcome is unknown, and nothing
     * may be appended again.
     *
     * @param sequence one more than that of the entry before
     * @param payload  from position to limit; not kept after the call
     * @throws StorageException if the entry does not fit or the write failed
     */
    void append(long sequence, ByteBuffer payload) throws StorageException;

    /**
     * Lets the log reuse the space of entries up to this one, whose effects are in a snapshot. It may keep some for a
     * while.
     */
    void releaseThrough(long sequence) throws StorageException;

    /** Bytes that entries may still take before the log is full. */
    long freeBytes();

    /** Largest payload of one entry, in bytes. */
    int maxEntryBytes();

    /** Marks a clean stop, after which no recovery may cut anything, and releases the files. Safe to call twice. */
    @Override
    void close() throws StorageException;

    /** Receives entries during recovery. */
    interface EntryVisitor {
        /**
         * @param sequence of the entry
         * @param payload  read only, valid during the call
         */
        void entry(long sequence, ByteBuffer payload) throws StorageException;

        /** Receives the last entry that recovery skips, if the log still has it. */
        default void lastSkipped(ByteBuffer payload) throws StorageException {
        }
    }
}
