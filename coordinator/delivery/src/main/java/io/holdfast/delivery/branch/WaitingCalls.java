package io.holdfast.delivery.branch;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The calls that wait for an instance: phase 2 first, then by turns between tenants, each in order of arrival. Calls with equal needs
 * share a queue, so a pass examines only those that start, and one more per queue. Thread-safe: one thread at a time makes the passes that any thread requests.
 */
final class WaitingCalls {

    private static final Executor SWEEPS = CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS);
    private static final Comparator<Entry> ORDER = Comparator.comparing((Entry entry) -> entry.call.isPhaseOne())
            .thenComparingLong(Entry::turn).thenComparingLong(Entry::arrival);

    interface Waiting {

        boolean isPhaseOne();

        /** Empty for none. */
        String tenant();

        /** Equal for calls that wait for the same capacity. */
        Object needs();

        /** Whether it must be examined wherever it is in its queue, because a deadline has passed or its needs may have changed. */
        boolean isDue(long nowNanos);

        /** Starts or fails the call. Returns false if it still has to wait. */
        boolean resume();
    }

    private record Entry(Waiting call, long turn, long arrival) {}

    private final Runnable beforePass;
    private final Queue<Waiting> arrived = new ConcurrentLinkedQueue<>();
    /** This and the next three fields belong to the thread that makes a pass. */
    private final Map<Object, Queue<Entry>> queues = new HashMap<>();
    private final Map<String, Long> lastTurns = new HashMap<>();
    private long currentTurn;
    private long arrivals;
    private final AtomicInteger size = new AtomicInteger();
    private final AtomicBoolean isPassing = new AtomicBoolean();
    private final AtomicBoolean isSweepScheduled = new AtomicBoolean();
    private final AtomicBoolean isSweepDue = new AtomicBoolean();
    private volatile boolean isPassDue;

    WaitingCalls(Runnable beforePass) {
        this.beforePass = beforePass;
    }

    void add(Waiting call) {
        size.incrementAndGet();
        arrived.add(call);
        // A slot may have become free since the call found none.
        resume();
    }

    /** Starts the calls that can start. */
    void resume() {
        if (size.get() == 0) {
            return;
        }
        scheduleSweep();
        isPassDue = true;
        while (isPassDue && isPassing.compareAndSet(false, true)) {
            try {
                isPassDue = false;
                pass();
            } finally {
                isPassing.set(false);
            }
        }
    }

    /** Some calls have to end although no service responds. */
    private void scheduleSweep() {
        if (isSweepScheduled.compareAndSet(false, true)) {
            SWEEPS.execute(() -> {
                isSweepScheduled.set(false);
                isSweepDue.set(true);
                resume();
            });
        }
    }

    private void pass() {
        for (Waiting call = arrived.poll(); call != null; call = arrived.poll()) {
            // A tenant without a backlog joins the current turn.
            long turn = lastTurns.merge(call.tenant(), currentTurn, (last, current) -> Math.max(last + 1, current));
            enqueue(new Entry(call, turn, arrivals++));
        }
        if (isSweepDue.getAndSet(false)) {
            sweep();
        }
        beforePass.run();
        queues.values().removeIf(Queue::isEmpty);
        Queue<Queue<Entry>> candidates = new PriorityQueue<>(Comparator.comparing(Queue<Entry>::element, ORDER));
        candidates.addAll(queues.values());
        List<Entry> blocked = new ArrayList<>();
        try {
            for (Queue<Entry> queue = candidates.poll(); queue != null; queue = candidates.poll()) {
                Entry first = queue.remove();
                if (!leaves(first)) {
                    blocked.add(first);
                } else if (!queue.isEmpty()) {
                    candidates.add(queue);
                }
            }
        } finally {
            blocked.forEach(this::enqueue);
        }
    }

    private void sweep() {
        long now = System.nanoTime();
        Queue<Entry> due = new PriorityQueue<>(ORDER);
        queues.values().forEach(queue -> queue.removeIf(entry -> entry.call.isDue(now) && due.add(entry)));
        try {
            for (Entry entry = due.poll(); entry != null; entry = due.poll()) {
                if (!leaves(entry)) {
                    enqueue(entry);
                }
            }
        } finally {
            due.forEach(this::enqueue);
        }
    }

    /** A call whose listener throws has ended too. */
    private boolean leaves(Entry entry) {
        boolean leaves = true;
        try {
            leaves = entry.call.resume();
            return leaves;
        } finally {
            if (leaves) {
                currentTurn = Math.max(currentTurn, entry.turn);
                size.decrementAndGet();
            }
        }
    }

    private void enqueue(Entry entry) {
        queues.computeIfAbsent(entry.call.needs(), needs -> new PriorityQueue<>(ORDER)).add(entry);
    }
}
