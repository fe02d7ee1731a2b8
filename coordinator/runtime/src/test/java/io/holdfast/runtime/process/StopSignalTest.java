package io.holdfast.runtime.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

class StopSignalTest {

    /** Tokens that were replaced while a server recovers would otherwise wait for the next signal. */
    @Test
    void aHangupDuringTheStartCountsAsSoonAsFilesCanBeReadAgain() {
        Semaphore readings = new Semaphore(0);
        try (StopSignal signals = new StopSignal()) {
            signals.hangUp();
            signals.onHangup(readings::release);
            assertThat(readings.tryAcquire()).isTrue();

            // Not a real signal, which this JVM ignores under nohup. ServerProcessIT sends one.
            signals.hangUp();

            assertThat(readings.tryAcquire()).isTrue();
            assertThat(readings.tryAcquire()).isFalse();
        }
    }
}
