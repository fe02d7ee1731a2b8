package io.holdfast.engine;

import java.lang.invoke.VarHandle;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Wakes one thread. A signal is cheap while the thread is awake. No signal is lost: the thread announces that it sleeps
 * before its last look for work.
 */
public final class Wakeup {

    /** A thread that may do the work of a sleeping agent itself. */
    public interface Substitute {

        /** If it returns true, this thread will either do that work or call {@link Wakeup#unpark}. */
        boolean takesOver(Wakeup sleeping);
    }

    private volatile boolean asleep;
    private volatile @Nullable Thread sleeper;

    /** Wakes the sleeper, if there is one. Any thread. */
    public void signal() {
        // A new element of a queue must be visible before the look at the sleeper. Queues publish with weaker stores,
        // which a later read may overtake; each thread would then rely on the other one.
        VarHandle.fullFence();
        if (asleep && !(Thread.currentThread() instanceof Substitute substitute && substitute.takesOver(this))) {
            unpark();
        }
    }

    /** As {@link #signal}, without a {@link Substitute}. */
    public void unpark() {
        asleep = false;
        LockSupport.unpark(sleeper);
    }

    /**
     * Sleeps until a signal, at most as long as {@code idleNanos} says; may return early. For one thread only.
     *
     * @param idleNanos called after the sleep is announced. Its result includes all earlier changes; later changes
     *                  signal
     */
    public void await(LongSupplier idleNanos) {
        sleeper = Thread.currentThread();
        asleep = true;
        long nanos = idleNanos.getAsLong();
        if (nanos > 0) {
            LockSupport.parkNanos(this, nanos);
        }
        asleep = false;
    }
}
