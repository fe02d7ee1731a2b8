package io.holdfast.client.internal.message;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class UncheckedMessagesTest {

    @Test
    void aShutdownWaitsForTheLastCheck() throws InterruptedException {
        UncheckedMessages messages = new UncheckedMessages(Duration.ofHours(1));
        messages.add("first");
        messages.add("last");
        messages.checked("first");
        Thread shutdown = new Thread(messages::await);
        shutdown.start();
        while (shutdown.isAlive() && shutdown.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }
        assertThat(shutdown.isAlive()).isTrue();
        messages.checked("last");
        shutdown.join();
    }

    @Test
    void butNotForOneThatAnotherInstanceGets() {
        Duration patience = Duration.ofMillis(20);
        UncheckedMessages messages = new UncheckedMessages(patience);
        long beganNanos = System.nanoTime();
        messages.add("elsewhere");
        messages.await();
        assertThat(Duration.ofNanos(System.nanoTime() - beganNanos)).isGreaterThanOrEqualTo(patience);
    }
}
