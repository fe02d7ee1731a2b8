package io.holdfast.client.internal.propagation;

import io.holdfast.client.internal.caller.Activity;
import io.holdfast.client.internal.caller.BodyScope;
import io.holdfast.client.internal.caller.OpenTransaction;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Detects a thread that a body has created for its own code, and waits for. Thread-safe. */
final class SpawnedThreads {

    private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final StackWalker WALKER = StackWalker.getInstance(StackWalker.Option.SHOW_HIDDEN_FRAMES);
    private static final List<String> RUNTIME = List.of("java.", "jdk.", "kotlin.");
    private static final List<String> POOLS = List.of("java.util.concurrent.ThreadPoolExecutor",
            "java.util.concurrent.ForkJoinWorkerThread");

    /** The body that was running on the thread which has created this one. */
    private static final InheritableThreadLocal<@Nullable Creator> CREATOR = new InheritableThreadLocal<>() {
        @Override
        protected @Nullable Creator childValue(@Nullable Creator ofParent) {
            return Scope.current() instanceof BodyScope body
                    ? new Creator(Thread.currentThread(), new WeakReference<>(body.transaction()))
                    : ofParent;
        }
    };

    private record Creator(Thread thread, WeakReference<OpenTransaction> body) {

        /** Null once it has ended. */
        @Nullable
        OpenTransaction transaction() {
            OpenTransaction transaction = body.get();
            return transaction == null || transaction.activity().hasEnded() ? null : transaction;
        }
    }

    private SpawnedThreads() {
    }

    /** Called before a body runs: only a thread with an entry passes a value on. */
    static void watch() {
        var unused = CREATOR.get();
    }

    /** Whether {@link #origin} may find one. Cheap. */
    static boolean isPossible() {
        Creator creator = CREATOR.get();
        return creator != null && creator.transaction() != null;
    }

    /** The transaction whose body waits for this thread; null for none. Waits briefly until that body waits or ends. */
    static @Nullable OpenTransaction origin() {
        Creator creator = CREATOR.get();
        if (creator == null) {
            return null;
        }
        String author = creator.transaction() == null ? null : author();
        long untilNanos = System.nanoTime() + Activity.GRACE.toNanos();
        while (author != null && creator.transaction() != null && System.nanoTime() - untilNanos < 0) {
            BodyStack stack = BodyStack.of(creator.thread());
            int caller = stack.outermost(frame -> outermostClass(frame.getClassName()).equals(author));
            if (caller >= 0 && stack.waitsForThread(caller)) {
                return creator.transaction();
            }
            if (caller < 0) {
                // A helper may have started it, for a body that joins it.
                return stack.joinsThread() ? creator.transaction() : null;
            }
            LockSupport.parkNanos(SAMPLE_NANOS);
        }
        CREATOR.set(null);
        return null;
    }

    /** The class in which the code of this thread is written; null on a thread of a pool, which also runs the tasks of others. */
    private static @Nullable String author() {
        List<String> stack = WALKER.walk(frames -> frames.map(StackWalker.StackFrame::getClassName).toList());
        for (int i = stack.size() - 1; i >= 0; i--) {
            String type = stack.get(i);
            if (POOLS.stream().anyMatch(type::startsWith)) {
                return null;
            }
            if (RUNTIME.stream().noneMatch(type::startsWith)) {
                return outermostClass(type);
            }
        }
        return null;
    }

    private static String outermostClass(String type) {
        int nested = type.indexOf('$');
        return nested < 0 ? type : type.substring(0, nested);
    }
}
