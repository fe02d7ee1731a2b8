package io.holdfast.client.internal.remote;

import io.holdfast.client.internal.link.Answer;
import io.holdfast.client.internal.link.Batches;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.link.Participant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Forms batches from the calls of one operation. A call never waits for a batch to fill, only for the running batch of its group, unless
 * that is slow. The node bounds the calls that wait, and each leaves when its lease ends. Thread-safe.
 */
final class BatchQueue {

    /** After this time a batch no longer delays the next one: it may wait for a lock that the next one does not need. */
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long CHECK_MILLIS = 50;

    /** A call from a node. */
    interface Call {

        BranchRequest request();

        boolean mayBegin();

        /**
         * Adds the result to the next frame.
         *
         * @param answer null to hand the call back
         */
        void end(@Nullable Answer answer);
    }

    private record Waiting(Call call, Object group) {}

    /** @param group null for a call that is delivered singly, which delays no other */
    private record Job(List<Call> calls, @Nullable Object group, long beganNanos) {}

    private final Participant participant;
    private final Batches batches;
    private final Semaphore extraThreads;
    private final Executor threads;
    private final ScheduledExecutorService timer;
    private final Runnable flush;
    private final Queue<Waiting> waiting = new ArrayDeque<>();
    private final Queue<Call> singles = new ArrayDeque<>();
    private final Map<Object, Job> latestByGroup = new HashMap<>();
    private int running;
    private boolean isCheckScheduled;

    /**
     * @param extraThreads bounds the jobs beyond the first, because these calls do not count against the slots
     * @param flush sends the results
     */
    BatchQueue(Participant participant, Batches batches, Semaphore extraThreads, Executor threads,
            ScheduledExecutorService timer, Runnable flush) {
        this.participant = participant;
        this.batches = batches;
        this.extraThreads = extraThreads;
        this.threads = threads;
        this.timer = timer;
        this.flush = flush;
    }

    /** Followed by {@link #dispatch}, when all calls of the frame are added. */
    synchronized void add(Call call) {
        waiting.add(new Waiting(call, batches.groupOf(call.request())));
    }

    /** Starts whatever may start, on other threads. */
    void dispatch() {
        for (Job job = next(); job != null; job = next()) {
            Job first = job;
            try {
                threads.execute(() -> work(first));
            } catch (RejectedExecutionException closing) {
                job.calls.forEach(call -> call.end(null));
                ended(job);
            }
        }
        flush.run();
    }

    private void work(Job first) {
        for (Job job = first; job != null;) {
            try {
                run(job);
            } finally {
                ended(job);
            }
            job = Thread.currentThread().isInterrupted() ? null : next();
            dispatch();
        }
    }

    private void run(Job job) {
        List<Call> calls = new ArrayList<>(job.calls);
        calls.removeIf(BatchQueue::handBackIfLate);
        if (calls.size() < 2) {
            calls.forEach(call -> call.end(participant.call(call.request())));
            return;
        }
        Set<BranchRequest> committed = batches.run(calls.stream().map(Call::request).toList());
        for (Call call : calls) {
            if (committed.contains(call.request())) {
                call.end(new Answer.Done(false, null));
            } else {
                addSingle(call);
            }
        }
    }

    private synchronized void addSingle(Call call) {
        singles.add(call);
    }

    private static boolean handBackIfLate(Call call) {
        boolean isLate = !call.mayBegin();
        if (isLate) {
            call.end(null);
        }
        return isLate;
    }

    private synchronized @Nullable Job next() {
        if (waiting.isEmpty() && singles.isEmpty()) {
            return null;
        }
        while (!waiting.isEmpty() && batches.isPaused()) {
            singles.add(waiting.remove().call);
        }
        long now = System.nanoTime();
        Object group = singles.isEmpty() ? readyGroup(now) : null;
        if (singles.isEmpty() && group == null || running > 0 && !extraThreads.tryAcquire()) {
            scheduleCheck();
            return null;
        }
        running++;
        if (group == null) {
            return new Job(List.of(singles.remove()), null, now);
        }
        List<Call> calls = new ArrayList<>();
        waiting.removeIf(one -> calls.size() < batches.size() && one.group.equals(group) && calls.add(one.call));
        Job job = new Job(calls, group, now);
        latestByGroup.put(group, job);
        return job;
    }

    private @Nullable Object readyGroup(long nowNanos) {
        for (Waiting one : waiting) {
            Job latest = latestByGroup.get(one.group);
            if (latest == null || nowNanos - latest.beganNanos >= SLOW_NANOS) {
                return one.group;
            }
        }
        return null;
    }

    private synchronized void ended(Job job) {
        latestByGroup.remove(job.group, job);
        if (--running > 0) {
            extraThreads.release();
        }
    }

    private void scheduleCheck() {
        if (!isCheckScheduled) {
            isCheckScheduled = true;
            try {
                var unused = timer.schedule(this::check, CHECK_MILLIS, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException closed) {
                // The node retries the calls when their leases have ended.
            }
        }
    }

    private void check() {
        synchronized (this) {
            isCheckScheduled = false;
            waiting.removeIf(one -> handBackIfLate(one.call));
            singles.removeIf(BatchQueue::handBackIfLate);
        }
        dispatch();
    }
}
