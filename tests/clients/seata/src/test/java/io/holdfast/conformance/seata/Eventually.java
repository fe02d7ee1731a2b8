package io.holdfast.conformance.seata;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/** Waits for assertions to hold. */
final class Eventually {

    /** Below the 70 seconds after which Seata's server resumes phase 2. */
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    private Eventually() {
    }

    static void eventually(ThrowingRunnable assertion) {
        eventually(TIMEOUT, assertion);
    }

    static void eventually(Duration timeout, ThrowingRunnable assertion) {
        Awaitility.await().pollInSameThread().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(100))
                .atMost(timeout).ignoreExceptions().untilAsserted(assertion);
    }
}
