package io.holdfast.seata;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class AvailabilityTest {

    private final AtomicInteger queries = new AtomicInteger();
    private final CompletableFuture<Boolean> thawed = new CompletableFuture<>();
    private long nowMillis;
    private boolean isFrozen;
    private List<String> others = List.of("follower");
    private final InstantSource clock = () -> Instant.ofEpochMilli(nowMillis);
    private final Availability follower = new Availability(Cluster.NONE, clock);
    private final Availability leader = new Availability(new Cluster() {
        @Override
        public String self() {
            return "leader";
        }

        @Override
        public String leader() {
            return self();
        }

        @Override
        public List<String> others() {
            return others;
        }

        @Override
        public CompletableFuture<byte[]> send(String node, Relay relay, byte[] body) {
            queries.incrementAndGet();
            byte[] response = follower.opened(body);
            return isFrozen ? thawed.thenApply(_ -> response) : CompletableFuture.completedFuture(response);
        }
    }, clock);

    @Test
    void closedConnectionAtAnotherNodeInterruptsOnlyItsApplication() {
        nowMillis = 10;
        follower.disconnected("orders");

        assertThat(leader.isConnectedSince("orders", 5)).isCompletedWithValue(false);
        assertThat(leader.isConnectedSince("orders", 15)).isCompletedWithValue(true);
        assertThat(leader.isConnectedSince("payments", 5)).isCompletedWithValue(true);
        assertThat(leader.isUninterruptedSince(5)).isCompletedWithValue(true);
    }

    @Test
    void removedNodeCountsUntilClientsHaveNoticedIt() {
        others = List.of();

        assertThat(leader.isConnectedSince("orders", 70_000)).isCompletedWithValue(false);
        assertThat(leader.isConnectedSince("orders", 130_000)).isCompletedWithValue(true);
    }

    @Test
    void frozenNodeIsAnInterruption() {
        isFrozen = true;

        assertThat(leader.isConnectedSince("orders", 5).join()).isFalse();
    }

    @Test
    void commitLearnsAtOnceOfClosedConnectionsButNotOfHealthChecks() {
        nowMillis = 10;
        follower.disconnected("orders");
        nowMillis = 20;
        follower.disconnected("");
        assertThat(leader.isConnectedSince(Availability.ANY_APPLICATION, 9)).isCompletedWithValue(false);
        assertThat(leader.isConnectedSince(Availability.ANY_APPLICATION, 10)).isCompletedWithValue(true);
    }

    @Test
    void commitsThatArriveDuringAQueryShareTheNextOne() {
        isFrozen = true;
        var first = leader.isConnectedSince(Availability.ANY_APPLICATION, 5);
        nowMillis = 10;
        follower.disconnected("orders");
        var later = List.of(leader.isConnectedSince(Availability.ANY_APPLICATION, 5),
                leader.isConnectedSince(Availability.ANY_APPLICATION, 6));

        thawed.complete(true);

        assertThat(later).noneMatch(CompletableFuture::join);
        assertThat(first).isCompleted();
        assertThat(queries).hasValue(2);
    }
}
