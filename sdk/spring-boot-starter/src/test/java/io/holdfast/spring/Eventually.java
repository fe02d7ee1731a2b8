package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits for a condition. */
final class Eventually {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private Eventually() {
    }

    static void holds(String what, BooleanSupplier condition) {
        long beganNanos = System.nanoTime();
        while (!condition.getAsBoolean()) {
            assertThat(Duration.ofNanos(System.nanoTime() - beganNanos)).as(what).isLessThan(TIMEOUT);
            LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
        }
    }
}
