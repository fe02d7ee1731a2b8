package io.holdfast.embedded;

import io.holdfast.engine.Log;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** An in-memory log. Passing the same instance to a new engine simulates a restart. Thread-safe. */
public final class MemoryLog implements Log {

    private static final long ROOM = 1L << 40;
    private static final int MAX_ENTRY_BYTES = 16 << 20;

    private record Entry(long sequence, byte[] payload) {}

    private final List<Entry> entries = new ArrayList<>();
    private long last;

    @Override
    public synchronized long recover(long after, EntryVisitor visitor) throws io.holdfast.engine.StorageException {
        for (Entry entry : entries) {
            if (entry.sequence() > after) {
                visitor.entry(entry.sequence(), ByteBuffer.wrap(entry.payload()).asReadOnlyBuffer());
            }
        }
        return last;
    }

    @Override
    public synchronized void append(long sequence, ByteBuffer payload) {
        byte[] bytes = new byte[payload.remaining()];
        payload.get(bytes);
        entries.add(new Entry(sequence, bytes));
        last = sequence;
    }

    @Override
    public synchronized void releaseThrough(long sequence) {
        entries.removeIf(entry -> entry.sequence() <= sequence);
    }

    @Override
    public long freeBytes() {
        return ROOM;
    }

    @Override
    public int maxEntryBytes() {
        return MAX_ENTRY_BYTES;
    }

    @Override
    public void close() {
        // Nothing to release.
    }
}
