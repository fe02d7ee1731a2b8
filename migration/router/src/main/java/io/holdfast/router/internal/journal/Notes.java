package io.holdfast.router.internal.journal;

import io.holdfast.router.journal.JournalException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes down what clients were told, after they were told: their answers do not wait for it. What finds no room is lost, and counted. That
 * costs evidence, and no order: the engine still has the decision.
 */
public final class Notes implements AutoCloseable {

    private static final Logger LOG = System.getLogger(Notes.class.getName());
    private static final int ROOM = 20_000;
    private static final int MOST_AT_ONCE = 500;
    private static final long CLOSE_MILLIS = 5_000;
    /** How long a batch is repeated: longer than a database needs to fail over. */
    private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long PAUSE_MILLIS = 200;

    private final Journal journal;
    private final BlockingQueue<Note> waiting = new ArrayBlockingQueue<>(ROOM);
    private final AtomicLong lost = new AtomicLong();
    private final Thread writer = new Thread(this::write, "holdfast-journal-notes");
    private volatile long closedNanos;
    private volatile boolean isClosed;

    public Notes(Journal journal) {
        this.journal = journal;
        writer.setDaemon(true);
        writer.start();
    }

    /** Takes a note, and returns at once. */
    public void add(Note note) {
        if (isClosed || !waiting.offer(note)) {
            lost.incrementAndGet();
        }
    }

    /** How many notes were lost. */
    public long lost() {
        return lost.get();
    }

    private void write() {
        List<Note> batch = new ArrayList<>();
        while (!isClosed || !waiting.isEmpty()) {
            try {
                Note first = waiting.poll(100, TimeUnit.MILLISECONDS);
                if (first == null) {
                    continue;
                }
                batch.add(first);
                waiting.drainTo(batch, MOST_AT_ONCE - 1);
                write(batch);
            } catch (InterruptedException e) {
                return;
            } finally {
                batch.clear();
            }
        }
    }

    /** A note can be written twice, so a failed batch is repeated. */
    private void write(List<Note> batch) throws InterruptedException {
        long began = System.nanoTime();
        while (true) {
            try {
                journal.tell(batch);
                return;
            } catch (JournalException e) {
                if (isClosed
                        ? System.nanoTime() - closedNanos > TimeUnit.MILLISECONDS.toNanos(CLOSE_MILLIS)
                        : System.nanoTime() - began > REPEAT_NANOS) {
                    lost.addAndGet(batch.size());
                    LOG.log(Level.WARNING, "failed to record the outcomes of {0} requests: {1}", batch.size(),
                            e.getMessage());
                    return;
                }
                Thread.sleep(PAUSE_MILLIS);
            }
        }
    }

    /** Writes what is waiting, for five seconds at most. */
    @Override
    public void close() {
        closedNanos = System.nanoTime();
        isClosed = true;
        try {
            writer.join(CLOSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
