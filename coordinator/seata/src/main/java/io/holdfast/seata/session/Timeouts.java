package io.holdfast.seata.session;

import io.netty.util.HashedWheelTimer;
import io.netty.util.Timeout;
import io.netty.util.Timer;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Timeouts of seconds, which every transaction sets and few reach. The JDK would wake a thread to set and to cancel each. Thread-safe. */
public final class Timeouts {

    private static final Timer TIMER = new HashedWheelTimer(new DefaultThreadFactory("holdfast-seata-timeouts", true));

    private Timeouts() {
    }

    /** Runs the action after the time, or up to 100 milliseconds later, unless the future has completed. */
    public static void unlessDone(CompletableFuture<?> future, long millis, Runnable action) {
        Timeout timeout = TIMER.newTimeout(expired -> action.run(), millis, TimeUnit.MILLISECONDS);
        var unused = future.whenComplete((result, failure) -> timeout.cancel());
    }
}
