package io.holdfast.spring.internal.listener;

import io.holdfast.api.UnavailableException;
import io.holdfast.client.AfterCommitRejectedException;
import io.holdfast.client.internal.caller.EnclosedRejectionException;
import io.holdfast.client.internal.propagation.CurrentScope;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Carries the rejection of a listener's message or transaction to the caller of the committed transaction. Spring would only log it. */
public final class ListenerRejections {

    private static final ThreadLocal<@Nullable AtomicReference<@Nullable UnavailableException>> PENDING = new ThreadLocal<>();
    private static final ThreadLocal<@Nullable Submitter> SUBMITTER = new ThreadLocal<>();

    /** The listener that has submitted a task. */
    private record Submitter(Thread thread, @Nullable AtomicReference<@Nullable UnavailableException> pending) {}

    private ListenerRejections() {
    }

    /** Whether this thread runs a listener of a database transaction or global transaction that has ended. */
    static boolean isInListener() {
        return RunningListeners.isAfterOutcome()
                || TransactionProgress.ofCurrentThread() == TransactionProgress.COMPLETED;
    }

    public static void add(UnavailableException rejection) {
        AtomicReference<@Nullable UnavailableException> pending = ofListener();
        if (pending != null) {
            pending.set(rejection);
        }
    }

    private static @Nullable AtomicReference<@Nullable UnavailableException> ofListener() {
        if (!isInListener()) {
            Submitter submitter = SUBMITTER.get();
            // A task that nobody waits for handles its own rejection.
            return submitter != null && LockSupport.getBlocker(submitter.thread()) != null ? submitter.pending() : null;
        }
        if (PENDING.get() == null) {
            PENDING.set(new AtomicReference<>());
        }
        return PENDING.get();
    }

    /** Reports the rejections of a task like those of this thread's listener, while that waits. */
    static Runnable carry(Runnable task) {
        Submitter submitter = new Submitter(Thread.currentThread(), ofListener());
        return () -> {
            Submitter outer = SUBMITTER.get();
            SUBMITTER.set(submitter);
            try {
                task.run();
            } finally {
                SUBMITTER.set(outer);
            }
        };
    }

    /** Discards what the listeners of an earlier transaction have left, such as one that was rolled back. */
    public static void beforeListeners() {
        var unused = take();
    }

    /**
    * @param isEnclosed whether another database transaction is suspended, which the exception would roll back
    * @throws AfterCommitRejectedException if work was rejected since {@link #beforeListeners}
    */
    public static void afterCommitListeners(boolean isEnclosed) {
        UnavailableException rejection = take();
        if (rejection != null) {
            // A handler of the public exception may rely on everything having committed.
            throw isEnclosed || CurrentScope.isKnown()
                    ? new EnclosedRejectionException(rejection)
                    : new AfterCommitRejectedException(rejection);
        }
    }

    /** A listener may run transactions of its own. Only the outermost one has a caller that sees exceptions. */
    private static @Nullable UnavailableException take() {
        AtomicReference<@Nullable UnavailableException> pending = PENDING.get();
        if (pending == null || isInListener()) {
            return null;
        }
        PENDING.remove();
        return pending.get();
    }
}
