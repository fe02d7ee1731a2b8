package io.holdfast.node.engine;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Figures that take a while to compute. Each read returns the last known figures at once; if these are old, it also requests new ones for
 * the next read. Thread-safe.
 */
final class CachedMetrics<T> {

    private final long maxAgeNanos;
    private final Supplier<CompletableFuture<T>> source;
    private final CompletableFuture<Void> first = new CompletableFuture<>();
    private volatile @Nullable T last;
    private volatile long askedAtNanos;

    /** @param maxAgeNanos the age from which a read requests new figures */
    CachedMetrics(long maxAgeNanos, Supplier<CompletableFuture<T>> source) {
        this.maxAgeNanos = maxAgeNanos;
        this.source = source;
        this.askedAtNanos = System.nanoTime() - maxAgeNanos;
    }

    /** Requests new figures, unless that was done just now. */
    void ask() {
        long now = System.nanoTime();
        if (now - askedAtNanos >= maxAgeNanos) {
            askedAtNanos = now;
            var unused = source.get().thenAccept(fresh -> {
                last = fresh;
                first.complete(null);
            });
        }
    }

    /** Runs the action once there are figures. A counter must not be exported earlier, because any placeholder would distort its rate. */
    void whenKnown(Runnable action) {
        var unused = first.thenRunAsync(action);
    }

    /** A value of the last figures; NaN before the first ones. */
    double get(ToDoubleFunction<T> figure) {
        ask();
        T known = last;
        return known == null ? Double.NaN : figure.applyAsDouble(known);
    }
}
