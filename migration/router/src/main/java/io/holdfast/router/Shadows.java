package io.holdfast.router;

import io.holdfast.router.internal.journal.Note;
import io.holdfast.router.internal.journal.Notes;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Runs copies of requests on a stage, after their clients have their answers. What finds no room is dropped, and counted. */
final class Shadows implements AutoCloseable {

    private static final Logger LOG = System.getLogger(Shadows.class.getName());
    private static final int THREADS = 8;
    private static final int ROOM = 100;
    private static final int IDLE_SECONDS = 30;
    private static final int CLOSE_SECONDS = 2;

    private final Notes notes;
    private final AtomicLong dropped = new AtomicLong();
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(THREADS, THREADS, IDLE_SECONDS, TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(ROOM), work -> {
                Thread thread = new Thread(work, "holdfast-shadow");
                thread.setDaemon(true);
                return thread;
            }, (work, executor) -> dropped.incrementAndGet());

    Shadows(Notes notes) {
        this.notes = notes;
        threads.allowCoreThreadTimeOut(true);
    }

    <T> void copy(Upstream<T> upstream, T order, String journalId, Told original) {
        threads.execute(() -> {
            long began = System.nanoTime();
            Attempt attempt = new Attempt("shadow-" + upstream.name() + "-" + journalId, upstream.name(), original,
                    true);
            Told told;
            try {
                told = upstream.flow().run(order, attempt);
            } catch (Exception e) {
                LOG.log(Level.DEBUG, "a shadow request failed", e);
                told = new Told(Told.Answer.UNKNOWN, e.getClass().getSimpleName());
            }
            notes.add(new Note(journalId, upstream.name(), told.answer().word(), told.reason(), attempt.facts(),
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began), true));
        });
    }

    long dropped() {
        return dropped.get();
    }

    /** Drops the copies that wait. Those that run have a moment to end. */
    @Override
    public void close() {
        threads.shutdown();
        dropped.addAndGet(threads.getQueue().size());
        threads.getQueue().clear();
        try {
            if (!threads.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
                threads.shutdownNow();
            }
        } catch (InterruptedException e) {
            threads.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }
}
