package io.holdfast.client.internal.propagation;

import io.holdfast.client.internal.propagation.Strays.Source;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
/** Threads that may wait for a task that carries nothing of their context. The evidence is the same as in {@link Strays}. Thread-safe. */
final class Waiters<T> {

    private final Map<Thread, T> threads = new ConcurrentHashMap<>();
    /** When a source was last found in none of the stacks. */
    private final Map<Source, Long> unrelated = new ConcurrentHashMap<>();

    /** Registers this thread while it runs the code. */
    <R extends @Nullable Object> R call(T context, Callable<R> code) throws Exception {
        T outer = threads.put(Thread.currentThread(), context);
        try {
            return code.call();
        } finally {
            threads.compute(Thread.currentThread(), (thread, own) -> outer);
        }
    }

    boolean isEmpty() {
        return threads.isEmpty();
    }

    /** The value of a thread of interest that waits for the task of this thread; null for none. */
    @Nullable
    T waitingForThisThread(Predicate<T> isOfInterest) {
        List<Map.Entry<Thread, T>> candidates = threads.entrySet().stream()
                .filter(waiter -> isOfInterest.test(waiter.getValue())).toList();
        for (Source source : candidates.isEmpty() ? List.<Source>of() : Strays.sources()) {
            boolean hasCandidate = !Strays.isCarried(source) && !Strays.isUnrelated(source, unrelated);
            for (int sample = 0; hasCandidate && sample < Strays.SAMPLES; sample++) {
                LockSupport.parkNanos(sample == 0 ? 0 : Strays.SAMPLE_NANOS);
                hasCandidate = false;
                for (Map.Entry<Thread, T> waiter : candidates) {
                    BodyStack stack = BodyStack.of(waiter.getKey(), true);
                    int start = stack.outermost(frame -> source.isIn(frame.getClassName(), frame.getMethodName()));
                    if (start >= 0 && Strays.waitsIn(stack, start, source)) {
                        return waiter.getValue();
                    }
                    hasCandidate |= start >= 0;
                }
                if (sample == 0 && !hasCandidate) {
                    unrelated.put(source, System.nanoTime());
                }
            }
        }
        return null;
    }
}
