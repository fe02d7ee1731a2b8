package io.holdfast.runtime.process;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Accepts lines immediately and writes them on its own thread, so that the caller never waits for the reader. Lines that do not fit into
 * the queue are dropped whole, and counted. Thread-safe.
 *
 * <p>Logback's asynchronous appender cannot replace it: code that prints to the stream directly would still block, and the audit log must
 * know when its lines have been written.
 */
final class LineQueue extends OutputStream {

    private final OutputStream destination;
    private final int maxBytes;
    private final LongConsumer whenWritingAgain;
    private final Executor writer;

    private final ByteArrayOutputStream partialLine = new ByteArrayOutputStream();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicLong written = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private final AtomicLong dropped = new AtomicLong();
    private final AtomicLong unreportedDrops = new AtomicLong();
    /** Its lines are accepted beyond the limit, because it waits for them. */
    private volatile @Nullable Thread waitingWriter;

    /**
     * @param name             of the thread
     * @param destination      may block forever; only the thread of this object writes to it
     * @param maxBytes         limit for the waiting bytes
     * @param whenWritingAgain receives the number of lines that were dropped meanwhile; it may write to this queue
     */
    LineQueue(String name, OutputStream destination, int maxBytes, LongConsumer whenWritingAgain) {
        this.destination = destination;
        this.maxBytes = maxBytes;
        this.whenWritingAgain = whenWritingAgain;
        // A daemon, and a platform thread: it may block in a write while the process ends.
        this.writer = Executors.newSingleThreadExecutor(Thread.ofPlatform().name(name).daemon().factory());
    }

    @Override
    public void write(int b) {
        write(new byte[]{(byte) b}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) {
        int from = offset;
        for (int i = offset; i < offset + length; i++) {
            if (bytes[i] == '\n') {
                partialLine.write(bytes, from, i + 1 - from);
                from = i + 1;
                endLine();
            }
        }
        partialLine.write(bytes, from, offset + length - from);
        if (partialLine.size() > maxBytes) {
            endLine();
        }
    }

    private synchronized void endLine() {
        if (partialLine.size() == 0) {
            return;
        }
        byte[] line = partialLine.toByteArray();
        partialLine.reset();
        if (queuedBytes.get() + line.length > maxBytes && !Thread.currentThread().equals(waitingWriter)) {
            dropped.incrementAndGet();
            unreportedDrops.incrementAndGet();
        } else {
            queuedBytes.addAndGet(line.length);
            writer.execute(() -> send(line));
        }
    }

    private void send(byte[] line) {
        try {
            destination.write(line);
            written.incrementAndGet();
        } catch (IOException e) {
            // The reader has closed the stream. The server continues, and this thread keeps emptying the queue.
            failed.incrementAndGet();
        }
        // Reported when there is room again, because otherwise the report would be dropped too.
        if (queuedBytes.addAndGet(-line.length) <= maxBytes / 2 && unreportedDrops.get() > 0) {
            whenWritingAgain.accept(unreportedDrops.getAndSet(0));
        }
    }

    /** Returns a latch that opens after the lines that are queued now. */
    private CountDownLatch afterQueuedLines() {
        CountDownLatch done = new CountDownLatch(1);
        writer.execute(done::countDown);
        return done;
    }

    /**
     * Drops none of the lines that {@code writing} writes on this thread, and blocks until they are written. For one thread at a time.
     *
     * @throws IOException if the reader has closed the stream
     */
    void writeFully(Runnable writing) throws IOException, InterruptedException {
        long failedBefore = failed.get();
        waitingWriter = Thread.currentThread();
        writing.run();
        waitingWriter = null;
        afterQueuedLines().await();
        if (failed.get() != failedBefore) {
            throw new IOException("the reader has closed the stream");
        }
    }

    /** Lines that were dropped so far. */
    long dropped() {
        return dropped.get() + failed.get();
    }

    /**
     * Blocks until everything is written, as long as the reader makes progress.
     *
     * @param stillMillis gives up after so long without progress
     * @param mostMillis  the longest wait in any case
     * @return whether everything is written
     */
    boolean flush(long stillMillis, long mostMillis) throws InterruptedException {
        endLine();
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(mostMillis);
        do {
            long before = written.get();
            long leftNanos = endNanos - System.nanoTime();
            boolean isDone = afterQueuedLines()
                    .await(Math.min(leftNanos, TimeUnit.MILLISECONDS.toNanos(stillMillis)), TimeUnit.NANOSECONDS);
            if (leftNanos <= 0 || (!isDone && written.get() == before)) {
                return false;
            }
        } while (queuedBytes.get() > 0);
        return true;
    }
}
