package io.holdfast.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class StopSignalTest {

    /** Tokens that were replaced while a server recovers would otherwise wait for the next signal. */
    @Test
    void aHangupDuringTheStartCountsAsSoonAsFilesCanBeReadAgain() throws InterruptedException {
        Semaphore readings = new Semaphore(0);
        try (StopSignal signals = new StopSignal()) {
            signals.hangUp();
            signals.onHangup(readings::release);
            assertThat(readings.tryAcquire()).isTrue();

            sun.misc.Signal.raise(new sun.misc.Signal("HUP"));

            assertThat(readings.tryAcquire(10, TimeUnit.SECONDS)).isTrue();
            assertThat(readings.tryAcquire()).isFalse();
        }
    }
}
