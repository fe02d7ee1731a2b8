package io.holdfast.raft;

import io.holdfast.engine.StorageException;
import io.holdfast.engine.Wakeup;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Events of Ratis that the agent has not taken yet, in order, and whether this node leads according to them.
 * Thread-safe.
 * <p>
 * A <em>leadership</em> begins when a barrier that this node proposed is applied: all entries of earlier leaders have
 * been queued by then. It ends when Ratis says so, or after an error that Ratis survives but the engine would not.
 */
final class EventQueue {

    /** No leadership. */
    static final long NONE = 0;

    /** Maximum number of entries that wait for the agent. Ratis waits with the next one. */
    private static final int MAX_ENTRIES = 64;

    sealed interface Event {

        /** @param payload read only */
        record Entry(long sequence, long life, long number, ByteBuffer payload) implements Event {}

        record Leads(long leadership) implements Event {}

        record Follows() implements Event {}
    }

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition room = lock.newCondition();
    private final ArrayDeque<Event> events = new ArrayDeque<>();
    private int entries;
    private boolean closed;
    private long awaitedBarrier;
    private long leaderships;
    private volatile long leadership = NONE;
    private volatile @Nullable StorageException failure;
    private volatile boolean filled;
    private volatile @Nullable Wakeup agent;

    void wake(Wakeup wakeup) {
        agent = wakeup;
        wakeup.signal();
    }

    private void signal() {
        Wakeup wakeup = agent;
        if (wakeup != null) {
            wakeup.signal();
        }
    }

    private void add(Event event) {
        events.add(event);
        filled = true;
    }

    /**
     * Queues an entry of the engine; waits while the agent is far behind. After {@link #close} it is dropped: the next
     * run receives it.
     */
    void entry(Event.Entry entry) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            while (entries >= MAX_ENTRIES && !closed) {
                room.await();
            }
            if (closed) {
                return;
            }
            entries++;
            add(entry);
        } finally {
            lock.unlock();
        }
        signal();
    }

    /** This node leads from the barrier with that number on, unless {@link #ended} comes first. */
    void awaitBarrier(long number) {
        lock.lock();
        try {
            awaitedBarrier = number;
        } finally {
            lock.unlock();
        }
    }

    /** A barrier of this run has been applied. */
    void barrier(long number) {
        lock.lock();
        try {
            if (closed || awaitedBarrier != number || leadership != NONE) {
                return;
            }
            awaitedBarrier = 0;
            leadership = ++leaderships;
            add(new Event.Leads(leadership));
        } finally {
            lock.unlock();
        }
        signal();
    }

    /** This node no longer leads, and the awaited barrier has no meaning any more. */
    void ended() {
        lock.lock();
        try {
            awaitedBarrier = 0;
            end();
        } finally {
            lock.unlock();
        }
        signal();
    }

    /** As {@link #ended}, if that leadership is the current one. Returns whether it was. */
    boolean ended(long ofLeadership) {
        lock.lock();
        try {
            if (leadership != ofLeadership || ofLeadership == NONE) {
                return false;
            }
            end();
        } finally {
            lock.unlock();
        }
        signal();
        return true;
    }

    private void end() {
        if (leadership != NONE && !closed) {
            add(new Event.Follows());
        }
        leadership = NONE;
    }

    /** The current leadership; {@link #NONE} for none. */
    long leadership() {
        return leadership;
    }

    /** This node has to end. Only the first failure is kept. */
    void fail(StorageException cause) {
        lock.lock();
        try {
            if (failure != null || closed) {
                return;
            }
            failure = cause;
            filled = true;
        } finally {
            lock.unlock();
        }
        signal();
    }

    /** The next event; null if there is none. */
    @Nullable
    Event take() throws StorageException {
        if (!filled) {
            return null;
        }
        lock.lock();
        try {
            if (failure != null) {
                throw failure;
            }
            Event event = events.poll();
            if (event instanceof Event.Entry && entries-- == MAX_ENTRIES) {
                room.signalAll();
            }
            filled = !events.isEmpty();
            return event;
        } finally {
            lock.unlock();
        }
    }

    boolean hasNext() {
        return filled;
    }

    /** Queues nothing more and releases the waiting thread. */
    void close() {
        lock.lock();
        try {
            closed = true;
            leadership = NONE;
            awaitedBarrier = 0;
            events.clear();
            filled = false;
            room.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
