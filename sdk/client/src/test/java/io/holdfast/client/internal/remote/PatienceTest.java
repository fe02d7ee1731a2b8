package io.holdfast.client.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PatienceTest {

    private final AtomicLong clock = new AtomicLong();
    private final Patience patience = new Patience(clock::get);

    @Test
    void aCoordinatorThatNeverAnsweredIsNotAwaited() {
        assertThat(patience.isOver()).isTrue();
    }

    @Test
    void aRestartAfterAQuietHourIsAwaited() {
        patience.answered();
        clock.addAndGet(TimeUnit.HOURS.toNanos(1));
        assertThat(patience.isOver()).isFalse();
        clock.addAndGet(TimeUnit.SECONDS.toNanos(5));
        assertThat(patience.isOver()).isTrue();
        patience.answered();
        assertThat(patience.isOver()).isFalse();
    }
}
