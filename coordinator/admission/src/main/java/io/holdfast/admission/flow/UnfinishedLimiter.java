package io.holdfast.admission.flow;

import io.holdfast.admission.settings.FlowRule;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;

/** Enforces a {@code THREAD} rule. Admitted begins count even before the engine has applied them. */
final class UnfinishedLimiter implements Limiter {

    /** Lets the transactions that fill a small rule send several messages each. */
    private static final int MIN_OVERDRAFT = 100;

    private final IntSupplier unfinished;
    private final AtomicInteger inFlight = new AtomicInteger();

    UnfinishedLimiter(IntSupplier unfinished) {
        this.unfinished = unfinished;
    }

    @Override
    public long delayNanos(FlowRule rule, long nowNanos) {
        return used() + 1 <= rule.count() ? 0 : UNKNOWN_DELAY_NANOS;
    }

    @Override
    public boolean mayOverdraw(FlowRule rule, long nowNanos) {
        return used() + 1 <= rule.count() + Math.max(MIN_OVERDRAFT, rule.count());
    }

    @Override
    public long usage(long nowNanos) {
        return unfinished.getAsInt();
    }

    private int used() {
        // In this order, a begin that is being applied may be counted twice but is never missed.
        return inFlight.get() + unfinished.getAsInt();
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
