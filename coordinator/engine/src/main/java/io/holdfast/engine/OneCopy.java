package io.holdfast.engine;

import java.nio.ByteBuffer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The log of a single node: it leads from start to end, and an entry is committed once it is written. */
final class OneCopy implements ReplicatedLog {

    private static final ByteBuffer NO_BYTES = ByteBuffer.allocate(0).asReadOnlyBuffer();

    private final Log log;
    private @Nullable Event next;

    OneCopy(Log log) {
        this.log = log;
    }

    @Override
    public long recover(long after, Log.EntryVisitor visitor) throws StorageException {
        long last = log.recover(after, visitor);
        next = new Event.Leads();
        return last;
    }

    @Override
    public boolean isShared() {
        return false;
    }

    @Override
    public void wake(Wakeup agent) {
        // The agent itself causes every event, so it needs no signal.
    }

    @Override
    public @Nullable Event take() {
        Event taken = next;
        next = null;
        return taken;
    }

    @Override
    public boolean hasNext() {
        return next != null;
    }

    @Override
    public void propose(long sequence, ByteBuffer payload) throws StorageException {
        log.append(sequence, payload);
        next = new Event.Committed(sequence, NO_BYTES, true);
    }

    /** Every acknowledged entry has been applied, and no other node acknowledges any. */
    @Override
    public void confirmRead(LongConsumer told) {
        told.accept(0);
    }

    @Override
    public void releaseThrough(long sequence) throws StorageException {
        log.releaseThrough(sequence);
    }

    @Override
    public long freeBytes() {
        return log.freeBytes();
    }

    @Override
    public int maxEntryBytes() {
        return log.maxEntryBytes();
    }

    @Override
    public void close() throws StorageException {
        log.close();
    }
}
