package io.holdfast.spring.internal.listener;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;

/**
 * The time between the commit of a transactional caller and the end of its wait for the Confirms. Its listeners run then, and one that saves a
 * row which it has loaded before a Confirm would erase that Confirm. Thread-safe.
 */
public final class PendingConfirms {

    /** Bounds the delay if the listener itself waits for its task. */
    private static final long MAX_DELAY_SECONDS = 5;
    private static final ThreadLocal<@Nullable PendingConfirms> OF_THREAD = new ThreadLocal<>();

    private final @Nullable PendingConfirms outer = OF_THREAD.get();
    private final Thread caller = Thread.currentThread();
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile boolean areLate;

    private PendingConfirms() {
    }

    public static PendingConfirms begin() {
        PendingConfirms pending = new PendingConfirms();
        OF_THREAD.set(pending);
        return pending;
    }

    public void end() {
        OF_THREAD.set(outer);
        ended.countDown();
    }

    /** The caller of this thread stops waiting before its Confirms have finished. */
    public static void markLate() {
        for (PendingConfirms pending = OF_THREAD.get(); pending != null; pending = pending.outer) {
            pending.areLate = true;
        }
    }

    /** Whether this thread works for a listener of a transactional caller, whose Confirms may not have finished. */
    public static boolean arePossible() {
        PendingConfirms pending = OF_THREAD.get();
        return pending != null && (pending.ended.getCount() > 0 || pending.areLate || pending.outer != null);
    }

    /** Makes a task part of such a listener. An {@code @Async} method also starts only when the caller has waited. */
    static Runnable carry(Runnable task) {
        PendingConfirms pending = OF_THREAD.get();
        if (pending == null) {
            return task;
        }
        boolean isDelayed = StackWalker.getInstance().walk(frames -> frames
                .anyMatch(frame -> frame.getClassName().equals(AsyncExecutionInterceptor.class.getName())));
        return () -> pending.run(task, isDelayed);
    }

    private void run(Runnable task, boolean isDelayed) {
        PendingConfirms before = OF_THREAD.get();
        OF_THREAD.set(this);
        try {
            if (isDelayed && !Thread.currentThread().equals(caller)) {
                awaitEnd();
            }
            task.run();
        } finally {
            OF_THREAD.set(before);
        }
    }

    private void awaitEnd() {
        try {
            var unused = ended.await(MAX_DELAY_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
