package io.holdfast.client.internal.thread;

import io.holdfast.client.TransactionContext;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** What a thread does for a transaction: the body of a caller, or a branch. Tasks that outlive it are detached from it. */
public abstract class Scope implements TransactionContext {

    private static final ThreadLocal<@Nullable Scope> CURRENT = new ThreadLocal<>();

    /** The calls of {@link #call} that have not returned. */
    private final AtomicInteger owners = new AtomicInteger();

    /** The scope of this thread; null for none, and if it is over. */
    public static @Nullable Scope current() {
        Scope scope = CURRENT.get();
        return scope == null || scope.isOver() ? null : scope;
    }

    /** As {@link #current}, even if it is over. */
    public static @Nullable Scope bound() {
        return CURRENT.get();
    }

    /** Runs the code that a scope belongs to; null for none. */
    public static <T extends @Nullable Object> T call(@Nullable Scope scope, Callable<T> code) throws Exception {
        if (scope == null) {
            return callIn(null, code);
        }
        scope.owners.incrementAndGet();
        try {
            return callIn(scope, code);
        } finally {
            scope.owners.decrementAndGet();
        }
    }

    /** Runs a task in a scope, without extending its life; null for none. */
    public static <T extends @Nullable Object> T callIn(@Nullable Scope scope, Callable<T> task) throws Exception {
        Scope before = CURRENT.get();
        Object eventLoop = Objects.equals(before, scope) ? null : Coroutines.detachEventLoop();
        set(scope);
        try {
            return task.call();
        } finally {
            set(before);
            Coroutines.attachEventLoop(eventLoop);
        }
    }

    /** As {@link #callIn}. */
    public static void runIn(@Nullable Scope scope, Runnable task) {
        Scope before = CURRENT.get();
        Object eventLoop = Objects.equals(before, scope) ? null : Coroutines.detachEventLoop();
        set(scope);
        try {
            task.run();
        } finally {
            set(before);
            Coroutines.attachEventLoop(eventLoop);
        }
    }

    /** Binds a scope until the next call; null for none. */
    public static void set(@Nullable Scope scope) {
        if (scope == null) {
            CURRENT.remove();
        } else {
            CURRENT.set(scope);
        }
    }

    /** Whether the code that it belongs to has returned. */
    public boolean isOver() {
        return owners.get() == 0;
    }

    /** The client puts it in front of the gid. */
    @Override
    public final @Nullable String tenant() {
        return BranchTenant.of(gid(), branch());
    }

    /** What {@link TransactionContext#current} returns. */
    public TransactionContext forApplication() {
        return this;
    }

    /** Whether it belongs to a call of a participant. */
    public boolean isBranch() {
        return false;
    }

    /** Fails the body or operation, even if its code catches the exception. */
    public void failWith(RuntimeException refusal) {
    }

    /** Its code has asked for the result of a transaction whose outcome is not known. */
    public void reportedPending(String transaction) {
    }
}
