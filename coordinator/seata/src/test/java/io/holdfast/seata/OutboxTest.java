package io.holdfast.seata;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class OutboxTest {

    private boolean hasLeader;
    private int delivered;

    @Test
    void keepsABoundedNumberOfNotificationsThroughAnOutage() {
        List<Runnable> retries = new ArrayList<>();
        Outbox outbox = new Outbox(retries::add);
        for (int i = 0; i < 16_384; i++) {
            assertThat(outbox.offer(1, this::send)).isTrue();
        }
        assertThat(outbox.offer(1, this::send)).isFalse();

        hasLeader = true;
        retries.forEach(Runnable::run);

        assertThat(delivered).isEqualTo(16_384);
        assertThat(outbox.offer(64 << 20, this::send)).isTrue();
    }

    private CompletableFuture<byte[]> send() {
        if (!hasLeader) {
            throw new Cluster.NotSentException("no leader");
        }
        delivered++;
        return CompletableFuture.completedFuture(new byte[0]);
    }
}
