package io.holdfast.spring.internal.jpa;

import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.spring.internal.settings.Library;
import java.lang.ref.WeakReference;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.web.context.request.RequestContextHolder;

/**
 * Marks the code that continues after a global transaction whose branches are still running: the rest of a web request, or the next minute of
 * another thread, and the tasks of both. Its later sessions need the same protection as the {@link RacingEntities open ones}. Thread-safe.
 */
public final class LateBranches {

    private static final long OUTSIDE_REQUEST_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final ThreadLocal<@Nullable BooleanSupplier> APPLIES = new ThreadLocal<>();

    private LateBranches() {
    }

    public static void markThread() {
        if (APPLIES.get() instanceof InTask) {
            return;
        }
        WeakReference<Object> request = new WeakReference<>(currentRequest());
        long beganNanos = System.nanoTime();
        APPLIES.set(request.get() == null
                ? () -> System.nanoTime() - beganNanos < OUTSIDE_REQUEST_NANOS
                : () -> request.get() != null && request.refersTo(currentRequest()));
    }

    /** An operation is not such code, even if it borrows the thread. */
    public static boolean arePossible() {
        BooleanSupplier applies = APPLIES.get();
        if (applies == null || ClientRuntime.operation() != null) {
            return false;
        }
        if (applies.getAsBoolean()) {
            return true;
        }
        APPLIES.remove();
        return false;
    }

    /** Returns the same object if this thread is not marked. */
    public static Runnable carry(Runnable task) {
        if (!arePossible()) {
            return task;
        }
        return () -> {
            BooleanSupplier before = APPLIES.get();
            APPLIES.set(new InTask());
            try {
                task.run();
            } finally {
                APPLIES.set(before);
            }
        };
    }

    private static @Nullable Object currentRequest() {
        return Library.WEB.isPresent() ? RequestContextHolder.getRequestAttributes() : null;
    }

    private record InTask() implements BooleanSupplier {

        @Override
        public boolean getAsBoolean() {
            return true;
        }
    }
}
