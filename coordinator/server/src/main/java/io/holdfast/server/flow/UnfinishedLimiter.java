package io.holdfast.server.flow;

import io.holdfast.server.settings.FlowRule;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;

/** Enforces a {@code THREAD} rule. Admitted begins count even before the engine has applied them. */
final class UnfinishedLimiter implements Limiter {

    private final IntSupplier unfinished;
    private final AtomicInteger inFlight = new AtomicInteger();

    UnfinishedLimiter(IntSupplier unfinished) {
        this.unfinished = unfinished;
    }

    @Override
    public long delayNanos(FlowRule rule, long nowNanos) {
        // In this order, a begin that is being applied may be counted twice but is never missed.
        int used = inFlight.get() + unfinished.getAsInt();
        return used + 1 <= rule.count() ? 0 : UNKNOWN_DELAY_NANOS;
    }

    @Override
    public void charge(FlowRule rule, long nowNanos) {
        inFlight.incrementAndGet();
    }

    @Override
    public void release() {
        inFlight.decrementAndGet();
    }
}
