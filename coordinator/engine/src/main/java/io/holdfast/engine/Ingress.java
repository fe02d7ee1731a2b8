package io.holdfast.engine;

import io.holdfast.engine.codec.EntryWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jctools.queues.atomic.MpscAtomicArrayQueue;
import org.jctools.queues.atomic.MpscUnboundedAtomicArrayQueue;
import org.jspecify.annotations.Nullable;

/** Commands that wait for the next entry. Any thread adds them; the log agent removes them. */
final class Ingress {

    private final EngineOptions options;
    private final ReplicatedLog log;
    /** Commands from outside: bounded. */
    private final MpscAtomicArrayQueue<Pending> outside;
    /** Commands of the engine itself. They are never refused; the number of calls in flight bounds them. */
    private final Queue<Pending> inside = new MpscUnboundedAtomicArrayQueue<>(1_024);
    private final DeferredCommands deferred;
    private @Nullable Pending carriedOver;
    private int lastBatch;

    /** @param log provides the size limit of an entry */
    Ingress(EngineOptions options, ReplicatedLog log, DeferredCommands deferred) {
        this.deferred = deferred;
        this.options = options;
        this.log = log;
        this.outside = new MpscAtomicArrayQueue<>(options.maxWaiting());
    }

    /** Maximum size of a command: a larger one can never be logged. */
    int maxCommandBytes() {
        return log.maxEntryBytes() - EntryWriter.emptyEntryBytes();
    }

    /** Takes a command from outside; false if too many wait. Thread-safe. */
    boolean offer(Pending pending) {
        return outside.offer(pending);
    }

    /** Takes a command of the engine itself. Thread-safe. */
    void add(Pending pending) {
        inside.add(pending);
    }

    /** Puts a command at the head of the queue. Called by the agent, when nothing was carried over. */
    void putFirst(Pending pending) {
        carriedOver = pending;
    }

    /** Commands from outside that wait. Thread-safe. */
    int waiting() {
        return outside.size();
    }

    /** Whether no command needs an entry now. Called by the agent. */
    boolean isEmpty() {
        return carriedOver == null && inside.isEmpty() && outside.isEmpty() && deferred.dueInNanos() > 0;
    }

    /** Takes the waiting commands that fit into one entry: few when idle, many under load. Called by the agent. */
    List<Pending> drain() {
        List<Pending> pending = new ArrayList<>(lastBatch + lastBatch / 2);
        int bytes = 0;
        while (pending.size() < options.maxBatchCommands() && bytes < options.maxBatchBytes()) {
            Pending next = next();
            if (next == null) {
                break;
            }
            int size = EntryWriter.sizeInEntry(next.encoded().length);
            if (bytes + size > maxCommandBytes()) {
                carriedOver = next;
                break;
            }
            bytes += size;
            pending.add(next);
        }
        lastBatch = pending.size();
        return pending;
    }

    private @Nullable Pending next() {
        Pending next = carriedOver != null ? carriedOver : inside.poll();
        carriedOver = null;
        next = next != null ? next : deferred.poll();
        return next != null ? next : outside.poll();
    }

    /**
     * Drops all waiting commands and tells their callers that the outcome is unknown. Called by the agent, or after it
     * has ended.
     */
    void abandon(String why) {
        for (Pending one = next(); one != null; one = next()) {
            one.abandon(why);
        }
    }
}
