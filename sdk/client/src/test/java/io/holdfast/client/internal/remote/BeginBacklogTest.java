package io.holdfast.client.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.internal.link.RefusedException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BeginBacklogTest {

    private volatile long now = -5_000_000_000L;
    private final BeginBacklog backlog = new BeginBacklog(() -> now);
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();

    @AfterEach
    void release() {
        released.complete(true);
    }

    @Test
    void aStandingBacklogRefusesBeginsUntilItIsCalm() throws InterruptedException {
        leaveWaiting(1_024);
        respondAfter(1_000, 1_000, 1_000);

        assertThatThrownBy(() -> respondAfter(0)).isInstanceOf(RefusedException.class)
                .hasMessageContaining("overloaded");
        now += Duration.ofSeconds(5).toNanos();
        assertThat(backlog.send(() -> "begun")).isEqualTo("begun");
    }

    @Test
    void aFailoverDoesNot() throws InterruptedException {
        leaveWaiting(1_024);
        respondAfter(8_000, 1, 8_000);

        assertThat(backlog.send(() -> "begun")).isEqualTo("begun");
    }

    @Test
    void norDoesAShortQueueInFrontOfASlowCoordinator() throws InterruptedException {
        leaveWaiting(200);
        respondAfter(3_000, 3_000, 3_000);

        assertThat(backlog.send(() -> "begun")).isEqualTo("begun");
    }

    private void respondAfter(long... latenciesMillis) {
        for (long millis : latenciesMillis) {
            backlog.send(() -> now += Duration.ofMillis(millis).toNanos());
        }
    }

    private void leaveWaiting(int count) throws InterruptedException {
        CountDownLatch sent = new CountDownLatch(count);
        for (int i = 0; i < count; i++) {
            new Thread(() -> backlog.send(() -> {
                sent.countDown();
                return released.join();
            })).start();
        }
        sent.await();
    }
}
