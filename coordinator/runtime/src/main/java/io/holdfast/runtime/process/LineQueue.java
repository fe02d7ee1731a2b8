package io.holdfast.runtime.process;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Accepts lines immediately and writes them on its own thread, so that the caller never waits for the reader. Lines that do not fit into
 * the queue are dropped whole, and counted. Thread-safe.
 */
final class LineQueue extends OutputStream {

    /** The thread writes in pieces of this size, so that a slow reader can be distinguished from a stopped one. */
    private static final int CHUNK_BYTES = 8 << 10;

    private final OutputStream destination;
    private final int maxBytes;
    private final LongConsumer whenWritingAgain;
    private final Thread writer;

    private final ArrayDeque<byte[]> lines = new ArrayDeque<>();
    /** A line that is not complete yet. */
    private final ByteArrayOutputStream begun = new ByteArrayOutputStream();
    /** Accepted bytes that are not written yet. */
    private long waitingBytes;
    private long writtenChunks;
    private long dropped;
    private long droppedSinceTold;
    private long writtenBytes;
    private long failedWrites;
    /** Its lines are accepted beyond the limit, because it waits for them. */
    private @Nullable Thread waitingWriter;
    private boolean started;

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
        this.writer = Thread.ofPlatform().name(name).daemon().unstarted(this::writeAll);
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
                begun.write(bytes, from, i + 1 - from);
                from = i + 1;
                endLine();
            }
        }
        begun.write(bytes, from, offset + length - from);
        if (begun.size() > maxBytes) {
            endLine();
        }
    }

    private void endLine() {
        byte[] line = begun.toByteArray();
        begun.reset();
        if (waitingBytes + line.length > maxBytes && !Thread.currentThread().equals(waitingWriter)) {
            drop();
            return;
        }
        waitingBytes += line.length;
        lines.add(line);
        if (!started) {
            started = true;
            writer.start();
        }
        notifyAll();
    }

    private void writeAll() {
        try {
            while (true) {
                byte[] chunk = next();
                try {
                    for (int at = 0; at < chunk.length; at += CHUNK_BYTES) {
                        destination.write(chunk, at, Math.min(CHUNK_BYTES, chunk.length - at));
                        destination.flush();
                        progressed();
                    }
                } catch (IOException e) {
                    // The reader has closed the stream. The server continues, and this thread keeps emptying the queue.
                    failed();
                }
                long missed = written(chunk.length);
                if (missed > 0) {
                    whenWritingAgain.accept(missed);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns as many lines as fit into a piece, or a single longer one. */
    private synchronized byte[] next() throws InterruptedException {
        while (lines.isEmpty()) {
            wait();
        }
        ByteArrayOutputStream chunk = new ByteArrayOutputStream();
        do {
            chunk.writeBytes(lines.remove());
        } while (!lines.isEmpty() && chunk.size() + lines.element().length <= CHUNK_BYTES);
        return chunk.toByteArray();
    }

    private synchronized void progressed() {
        writtenChunks++;
        notifyAll();
    }

    private synchronized void failed() {
        failedWrites++;
        dropped++;
    }

    private synchronized void drop() {
        dropped++;
        droppedSinceTold++;
    }

    /** Returns the number of lines dropped since the last such report. */
    private synchronized long written(int bytes) {
        waitingBytes -= bytes;
        writtenBytes += bytes;
        long missed = droppedSinceTold;
        droppedSinceTold = 0;
        notifyAll();
        return missed;
    }

    /**
     * Drops none of the lines that {@code writing} writes on this thread, and blocks until they are written. For one thread at a time.
     *
     * @throws IOException if the reader has closed the stream
     */
    void writeFully(Runnable writing) throws IOException, InterruptedException {
        long failedBefore;
        synchronized (this) {
            waitingWriter = Thread.currentThread();
            failedBefore = failedWrites;
        }
        writing.run();
        synchronized (this) {
            waitingWriter = null;
            for (long end = writtenBytes + waitingBytes; writtenBytes < end;) {
                wait();
            }
            if (failedWrites != failedBefore) {
                throw new IOException("the reader has closed the stream");
            }
        }
    }

    /** Lines that were dropped so far. */
    synchronized long dropped() {
        return dropped;
    }

    /**
     * Blocks until everything is written, as long as the reader makes progress.
     *
     * @param stillMillis gives up after so long without progress
     * @param mostMillis  the longest wait in any case
     * @return whether everything is written
     */
    synchronized boolean flush(long stillMillis, long mostMillis) throws InterruptedException {
        if (begun.size() > 0) {
            endLine();
        }
        long now = System.nanoTime();
        long endNanos = now + TimeUnit.MILLISECONDS.toNanos(mostMillis);
        long stillNanos = now + TimeUnit.MILLISECONDS.toNanos(stillMillis);
        long seen = writtenChunks;
        while (waitingBytes > 0) {
            if (writtenChunks != seen) {
                seen = writtenChunks;
                stillNanos = now + TimeUnit.MILLISECONDS.toNanos(stillMillis);
            }
            long left = Math.min(endNanos - now, stillNanos - now);
            if (left <= 0) {
                return false;
            }
            TimeUnit.NANOSECONDS.timedWait(this, left);
            now = System.nanoTime();
        }
        return true;
    }
}
