package io.holdfast.admission.flow;

import io.holdfast.admission.step.AdmissionStep;
import io.holdfast.admission.step.Chain;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.engine.dispatch.CallQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Measures how long the begins of interactive transactions wait for the engine. Thread-safe. */
final class EngineQueue implements AdmissionStep {
    private static final long SAMPLE_NANOS = 50_000_000;
    /** Five seconds, in which a new server compiles its hottest code. */
    private static final int PERIODS = 10;
    /** A stream stops reading at 4,096 pending requests, of which about a quarter are begins. */
    private static final int FULL_AT = 1_024;

    private final FlowClock clock;
    private final QueueDelay delay;
    private final AtomicInteger waiting = new AtomicInteger();
    private int completed;
    private long sampledAtNanos;

    EngineQueue(long targetNanos, FlowClock clock) {
        this.clock = clock;
        this.sampledAtNanos = clock.nanos();
        this.delay = new QueueDelay(targetNanos, PERIODS, FULL_AT, sampledAtNanos);
    }

    @Override
    public CompletableFuture<Reply> admit(Command command, Chain chain) {
        CompletableFuture<Reply> reply = chain.proceed(command);
        if (command instanceof Command.Begin begin && CallQueue.isInteractive(begin.kindTerms().kind())) {
            waiting.incrementAndGet();
            var unused = reply.whenComplete((done, failure) -> replied());
        }
        return reply;
    }

    private synchronized void replied() {
        int left = waiting.decrementAndGet();
        completed++;
        long now = clock.nanos();
        if (now - sampledAtNanos >= SAMPLE_NANOS) {
            delay.add(new CallQueue(left, 0, completed), now);
            completed = 0;
            sampledAtNanos = now;
        }
    }

    double admittedShare(long nowNanos) {
        // Only replies take samples, so an empty queue cannot correct its last one.
        return waiting.get() == 0 ? 1 : delay.admittedShare(nowNanos);
    }
}
