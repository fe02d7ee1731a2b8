package io.holdfast.admission.audit;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends records to the journal on one thread, and delivers them from there on another. So a stalled reader delays no command, and the
 * records that it has missed are still delivered after a restart. Thread-safe.
 */
public final class AuditStore implements AutoCloseable {

    /** A glob for the names of its files. */
    public static final String FILES = "{" + AuditJournal.SEGMENTS + "," + AuditJournal.DELIVERED + "}";
    /** Some hundred thousand records. */
    static final long MAX_BYTES = 64L << 20;

    private static final Logger LOG = LoggerFactory.getLogger(AuditStore.class);
    private static final long RETRY_MILLIS = 1_000;
    /** Ends the process before a supervisor kills it. The next start delivers the rest. */
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(3);

    /** Where the records go from the journal. */
    interface Destination {
        /** Blocks until the lines are written. */
        void deliver(String lines) throws IOException, InterruptedException;
    }

    private record Pending(byte[] lines, boolean isCommand, CompletableFuture<Void> stored) {}

    private final AuditJournal journal;
    private final long maxBytes;
    private final Destination destination;
    private final Deque<Pending> queue = new ArrayDeque<>();
    private final Thread appender = Thread.ofPlatform().daemon().name("holdfast-audit").unstarted(this::appendAll);
    private final Thread deliverer = Thread.ofPlatform().daemon().name("holdfast-audit-output")
            .unstarted(this::deliverAll);
    private long queuedBytes;
    private boolean isClosed;

    AuditStore(AuditJournal journal, long maxBytes, Destination destination) {
        this.journal = journal;
        this.maxBytes = maxBytes;
        this.destination = destination;
        appender.start();
        deliverer.start();
    }

    /**
     * Completes when the lines are stored, or fails with an {@link IOException}.
     *
     * @param isCommand whether they announce a command. These are synced, and leave a quarter of the journal to the results
     */
    synchronized CompletableFuture<Void> append(byte[] lines, boolean isCommand) {
        if (isClosed) {
            return CompletableFuture.failedFuture(new IOException("the server is stopping"));
        }
        if (journal.undeliveredBytes() + queuedBytes + lines.length > (isCommand ? maxBytes / 4 * 3 : maxBytes)) {
            return CompletableFuture.failedFuture(
                    new IOException("the audit log is full, because the server's standard error is not being read"));
        }
        Pending pending = new Pending(lines, isCommand, new CompletableFuture<>());
        queue.add(pending);
        queuedBytes += lines.length;
        notifyAll();
        return pending.stored();
    }

    private void appendAll() {
        try {
            for (List<Pending> batch = nextBatch(); !batch.isEmpty(); batch = nextBatch()) {
                append(batch);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Empty after the store is closed. */
    private synchronized List<Pending> nextBatch() throws InterruptedException {
        while (queue.isEmpty() && !isClosed) {
            wait();
        }
        List<Pending> batch = new ArrayList<>();
        for (long bytes = 0; !queue.isEmpty() && bytes < AuditJournal.SEGMENT_BYTES;) {
            batch.add(queue.remove());
            bytes += batch.getLast().lines().length;
        }
        return batch;
    }

    private void append(List<Pending> batch) {
        ByteArrayOutputStream lines = new ByteArrayOutputStream();
        batch.forEach(pending -> lines.writeBytes(pending.lines()));
        try {
            journal.trim(maxBytes - lines.size());
            journal.append(lines.toByteArray(), batch.stream().anyMatch(Pending::isCommand));
            dequeued(lines.size());
            batch.forEach(pending -> pending.stored().complete(null));
        } catch (IOException e) {
            dequeued(lines.size());
            batch.forEach(pending -> pending.stored().completeExceptionally(e));
        }
    }

    private synchronized void dequeued(int bytes) {
        queuedBytes -= bytes;
        notifyAll();
    }

    private void deliverAll() {
        try {
            boolean isFailing = false;
            while (awaitUndelivered()) {
                try {
                    AuditJournal.Lines lines = journal.undelivered();
                    destination.deliver(lines.text());
                    journal.markDelivered(lines);
                    isFailing = false;
                } catch (IOException e) {
                    if (!isFailing) {
                        LOG.atError().addKeyValue("why", e.toString()).log("cannot deliver audit records: retrying");
                    }
                    isFailing = true;
                    Thread.sleep(RETRY_MILLIS);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** False when the store is closed and everything is delivered. */
    private synchronized boolean awaitUndelivered() throws InterruptedException {
        while (journal.undeliveredBytes() == 0 && (!isClosed || queuedBytes > 0)) {
            wait();
        }
        return journal.undeliveredBytes() > 0;
    }

    /** Waits a few seconds for the delivery of the remaining records. */
    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
            notifyAll();
        }
        try {
            deliverer.join(CLOSE_LIMIT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        deliverer.interrupt();
    }
}
