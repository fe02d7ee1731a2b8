package io.holdfast.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.components.FreePort;
import io.holdfast.tests.process.Audit.Kept;
import io.holdfast.tests.process.Crowd;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.Place;
import io.holdfast.tests.process.ServerGroup;
import io.holdfast.tests.process.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A group of an earlier release becomes one of this release, one node after the other. scripts/upgrade.sh builds that release. */
@EnabledIfSystemProperty(named = "holdfast.earlier", matches = ".+", disabledReason = "wants an earlier release: scripts/upgrade.sh")
class UpgradeIT {

    private static final int NODES = 3;
    private static final int CLIENTS = 4;
    private static final long SEED = Long.getLong("holdfast.seed", 20_261_222);
    private static final Duration LIMIT = Duration.ofSeconds(120);

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path directory;

    @Test
    void aRunningGroupIsUpgradedNodeByNode() throws Exception {
        Place earlier = Place.HERE.withRelease(System.getProperty("holdfast.earlier"));
        try (ServerGroup group = new ServerGroup(directory, List.of(earlier, earlier, earlier), "", "");
                Crowd crowd = new Crowd(group.urls(), CLIENTS, SEED, Kept.FOR_EVER);
                OpenTransactions kinds = new OpenTransactions(group.urls())) {
            kinds.open("first");
            AtomicBoolean isUpgrading = new AtomicBoolean(true);
            FutureTask<Integer> rounds = new FutureTask<>(() -> runRounds(kinds, isUpgrading));
            Thread.startVirtualThread(rounds);
            // Empty if the earlier release knows no ids.
            String earlierId = "";
            for (int node = 0; node < NODES; node++) {
                goOn(crowd);
                earlierId = group.id(node);
                group.get(node).sigterm();
                assertThat(group.get(node).awaitEnd()).isZero();
                group.get(node).upgrade();
                group.get(node).startAgain();
                group.get(node).awaitListening();
                goOn(crowd);
                crowd.askForTheYoungest(50);
                if (node == NODES - 2) {
                    leadWithUpgradedNode(group);
                    kinds.open("mixed");
                    kinds.complete("mixed");
                    kinds.open("last");
                }
            }
            Eventually.holds("the group has an id", LIMIT, () -> !group.id(0).isEmpty()
                    && group.id(0).equals(group.id(1)) && group.id(0).equals(group.id(2)));
            String id = group.id(0);
            assertThat(earlierId).isIn("", id);
            for (int node = 0; node < NODES; node++) {
                group.get(node).sigkill();
                goOn(crowd);
                group.get(node).startAgain();
                group.get(node).awaitListening();
            }
            goOn(crowd);
            assertThat(group.id(2)).isEqualTo(id);
            isUpgrading.set(false);
            kinds.complete("first");
            kinds.complete("last");
            for (String round : List.of("first", "mixed", "last")) {
                kinds.verify(round);
            }
            for (int round = 0; round < rounds.get(); round++) {
                kinds.verify("r" + round);
            }
            crowd.settle();
            List<String> violations = crowd.violations();
            System.out.println("UPGRADE: acknowledged=" + crowd.acknowledged() + " rounds=" + rounds.get()
                    + " violations=" + violations.size());
            assertThat(violations).isEmpty();
        }
    }

    /** A clean stop leaves the transactions in a snapshot, and a kill leaves them in the log. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void unfinishedTransactionsOfASingleServerComplete(boolean stopsCleanly) throws Exception {
        try (ServerProcess server = ServerProcess.start(Place.HERE.withRelease(System.getProperty("holdfast.earlier")),
                directory.resolve("data"), FreePort.choose())) {
            server.awaitListening();
            try (OpenTransactions kinds = new OpenTransactions(List.of(server.url()))) {
                kinds.open("finished");
                kinds.complete("finished");
                kinds.open("open");
                if (stopsCleanly) {
                    server.sigterm();
                    assertThat(server.awaitEnd()).isZero();
                } else {
                    server.sigkill();
                }
                server.upgrade();
                server.startAgain();
                server.awaitListening();
                kinds.complete("open");
                kinds.verify("finished");
                kinds.verify("open");
            }
        }
    }

    /** Keeps one round open at all times. Returns the number of rounds. */
    private static int runRounds(OpenTransactions kinds, AtomicBoolean continues) throws Exception {
        int round = 0;
        kinds.open("r0");
        for (; continues.get(); round++) {
            kinds.open("r" + (round + 1));
            kinds.complete("r" + round);
        }
        kinds.complete("r" + round);
        return round + 1;
    }

    /** The last node still runs the earlier release, and has to apply what an upgraded leader logs. */
    private static void leadWithUpgradedNode(ServerGroup group) throws Exception {
        int last = NODES - 1;
        if (group.awaitLeader() == last) {
            group.get(last).sigkill();
            group.awaitOtherLeader(last);
            group.get(last).startAgain();
            group.get(last).awaitListening();
        }
    }

    private static void goOn(Crowd crowd) throws Exception {
        long until = crowd.answers() + 100;
        Eventually.holds("clients get answers", LIMIT, () -> crowd.answers() >= until);
    }
}
