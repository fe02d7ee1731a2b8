package io.holdfast.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.tests.process.DtmWire;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.ServerGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients that never retry send requests, which no node may repeat, to the followers while the leader stops. */
class PlannedRestartIT {

    private static final int RESTARTS = Integer.getInteger("holdfast.restarts", 1);
    private static final int WARM_UP = Integer.getInteger("holdfast.warmUpRequests", 300);
    private static final int CLIENTS_PER_NODE = 4;
    private static final Duration LIMIT = Duration.ofSeconds(120);

    private final Queue<DtmWire.Answer> failures = new ConcurrentLinkedQueue<>();
    private final AtomicLong responses = new AtomicLong();
    private final AtomicLong slowestNanos = new AtomicLong();

    @Test
    void noRequestFailsWhenTheLeaderStops(@TempDir Path directory) throws Exception {
        try (ServerGroup group = new ServerGroup(directory, 3, "")) {
            for (int restart = 0; restart < RESTARTS; restart++) {
                if (restart > 0) {
                    group.servers().stream().filter(server -> !server.isAlive()).findAny().orElseThrow().startAgain();
                    for (var server : group.servers()) {
                        server.awaitListening();
                    }
                }
                stopUnderLoad(group, group.awaitLeader());
            }
        }
        assertThat(failures).as("of %s requests", responses).isEmpty();
    }

    private void stopUnderLoad(ServerGroup group, int leader) throws Exception {
        AtomicBoolean isOver = new AtomicBoolean();
        List<Future<Boolean>> clients = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int client = 0; client < 2 * CLIENTS_PER_NODE; client++) {
                String follower = group.get((leader + 1 + client % 2) % 3).url();
                clients.add(threads.submit(() -> send(follower, isOver)));
            }
            try {
                awaitResponses(WARM_UP);
                slowestNanos.set(0);
                group.get(leader).sigterm();
                assertThat(group.get(leader).awaitEnd()).isZero();
                awaitResponses(100);
            } finally {
                isOver.set(true);
            }
        }
        for (Future<Boolean> client : clients) {
            assertThat(client.get()).isTrue();
        }
        System.out.println("CLUSTER: planned restart: requests=" + responses + " failed=" + failures.size()
                + " slowestMillis=" + Duration.ofNanos(slowestNanos.get()).toMillis());
    }

    private void awaitResponses(int count) throws Exception {
        long until = responses.get() + count;
        Eventually.holds("clients get responses", LIMIT, () -> responses.get() >= until);
    }

    private boolean send(String url, AtomicBoolean isOver) throws Exception {
        try (DtmWire wire = new DtmWire(url)) {
            while (!isOver.get()) {
                long start = System.nanoTime();
                DtmWire.Answer answer = wire.post("prepare", DtmWire.transaction(UUID.randomUUID().toString(), "tcc"));
                slowestNanos.accumulateAndGet(System.nanoTime() - start, Math::max);
                if (!answer.isSuccess()) {
                    failures.add(answer);
                }
                responses.incrementAndGet();
            }
        }
        return true;
    }
}
