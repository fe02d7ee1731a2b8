package io.holdfast.node.engine;

import io.holdfast.engine.Log;
import io.holdfast.engine.StorageException;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.nio.ByteBuffer;

/** A log that measures how long its entries take to become durable; the disk causes nearly all of this time. */
final class TimedLog implements Log, MeterBinder {

    private final Log log;
    private final AppendTimer timer = new AppendTimer();

    TimedLog(Log log) {
        this.log = log;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        timer.bindTo(registry);
    }

    @Override
    public void append(long sequence, ByteBuffer payload) throws StorageException {
        long beganNanos = System.nanoTime();
        log.append(sequence, payload);
        timer.durable(beganNanos);
    }

    @Override
    public long recover(long after, EntryVisitor visitor) throws StorageException {
        return log.recover(after, visitor);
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
