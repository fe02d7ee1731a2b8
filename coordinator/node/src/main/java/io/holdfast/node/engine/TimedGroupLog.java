package io.holdfast.node.engine;

import io.holdfast.engine.Log;
import io.holdfast.engine.ReplicatedLog;
import io.holdfast.engine.StorageException;
import io.holdfast.engine.Wakeup;
import java.nio.ByteBuffer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** A replicated log that measures how long the entries of this node take until a majority has synced them. */
final class TimedGroupLog implements ReplicatedLog {

    private final ReplicatedLog log;
    private final AppendTimer timer;
    private long proposedAtNanos;

    TimedGroupLog(ReplicatedLog log, AppendTimer timer) {
        this.log = log;
        this.timer = timer;
    }

    @Override
    public void propose(long sequence, ByteBuffer payload) throws StorageException {
        proposedAtNanos = System.nanoTime();
        log.propose(sequence, payload);
    }

    @Override
    public @Nullable Event take() throws StorageException {
        Event event = log.take();
        if (event instanceof Event.Committed committed && committed.own()) {
            timer.durable(proposedAtNanos);
        }
        return event;
    }

    @Override
    public long recover(long after, Log.EntryVisitor visitor) throws StorageException {
        return log.recover(after, visitor);
    }

    @Override
    public void wake(Wakeup agent) {
        log.wake(agent);
    }

    @Override
    public boolean hasNext() {
        return log.hasNext();
    }

    @Override
    public void confirmRead(LongConsumer told) {
        log.confirmRead(told);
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
