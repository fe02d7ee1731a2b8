package io.holdfast.engine;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class WakeupTest {

    private static final long LONG_NANOS = TimeUnit.HOURS.toNanos(1);

    private final Wakeup wakeup = new Wakeup();

    /** So a wake-up that came nearer before that is in the answer, and one that comes nearer later rings. */
    @Test
    void howLongToSleepIsAskedOnceTheSleeperIsAnnouncedAndARingFromThenOnIsNotLost() {
        wakeup.await(() -> {
            wakeup.signal();
            return LONG_NANOS;
        });
    }
}
