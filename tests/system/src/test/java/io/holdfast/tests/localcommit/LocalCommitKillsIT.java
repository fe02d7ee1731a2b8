package io.holdfast.tests.localcommit;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fence.Dialect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills the caller, the coordinator and the database in every window around the local commit. {@code holdfast.orders} sets the minimum
 * number of orders per database, and {@code holdfast.kills} the number of kills for each pair of victim and window.
 */
@Tag("nightly")
class LocalCommitKillsIT {

    private static final int ORDERS = Integer.getInteger("holdfast.orders", 10_000);
    private static final int KILLS_PER_PAIR = Integer.getInteger("holdfast.kills", 2);
    private static final int PAIRS = KillRun.Victim.values().length * Window.AROUND_COMMIT.size();
    private static final int INSTANCES = 2;
    private static final Duration DEADLINE = Duration.ofSeconds(15);

    @Test
    void anOrderExistsExactlyIfItsBranchesAreConfirmedOnPostgres(
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
        killInEveryWindow(Dialect.POSTGRESQL, directory);
    }

    @Test
    void anOrderExistsExactlyIfItsBranchesAreConfirmedOnMariaDb(
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
        killInEveryWindow(Dialect.MARIADB, directory);
    }

    private static void killInEveryWindow(Dialect dialect, Path directory) throws Exception {
        try (Deployment deployment = new Deployment(dialect, directory, INSTANCES, DEADLINE)) {
            Customers customers = new Customers();
            KillRun run = new KillRun(deployment, customers);
            Set<Map.Entry<KillRun.Victim, Window>> hits = new HashSet<>();
            run.awaitService();
            for (KillRun.Kill kill : kills()) {
                run.run(kill, Math.ceilDiv(ORDERS, PAIRS * KILLS_PER_PAIR));
                hits.add(Map.entry(kill.victim(), kill.window()));
            }
            deployment.awaitAllFinished();

            Map<Order, Response> responses = customers.responses();
            Map<Response.Type, Long> counts = responses.values().stream()
                    .collect(Collectors.groupingBy(Response::type, TreeMap::new, Collectors.counting()));
            System.out.printf("%s: %d orders, %d kills, responses %s%n", dialect, responses.size(),
                    PAIRS * KILLS_PER_PAIR, counts);
            deployment.data.verify(responses);
            assertThat(hits).hasSize(PAIRS);
            assertThat(responses.size()).isGreaterThan(ORDERS);
            assertThat(counts.get(Response.Type.SUCCESS)).as("successful orders").isGreaterThan(ORDERS / 2);
        }
    }

    private static List<KillRun.Kill> kills() {
        List<KillRun.Kill> kills = new ArrayList<>();
        for (int round = 0; round < KILLS_PER_PAIR; round++) {
            for (KillRun.Victim victim : KillRun.Victim.values()) {
                for (Window window : Window.AROUND_COMMIT.reversed()) {
                    kills.add(new KillRun.Kill(victim, window, round % 2 == 1));
                }
            }
        }
        return kills;
    }
}
