package io.holdfast.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.components.WorkDirectory;
import io.holdfast.examples.process.EmbeddedDatabase;
import io.holdfast.tests.process.ApiWire;
import io.holdfast.tests.process.Audit.Kept;
import io.holdfast.tests.process.Crowd;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.Place;
import io.holdfast.tests.process.ServerGroup;
import io.holdfast.tests.sdk.MailOrders;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster of the latest release is upgraded node by node, under load from dtm's API and from a service with that release's Java client.
 * scripts/upgrade.sh builds the release.
 */
@EnabledIfSystemProperty(named = "holdfast.earlier", matches = ".+", disabledReason = "needs an earlier release: scripts/upgrade.sh")
class RollingUpgradeIT {

    private static final int NODES = 3;
    private static final int CLIENTS = 4;
    private static final long SEED = Long.getLong("holdfast.seed", 20_261_222);
    private static final Duration LIMIT = Duration.ofSeconds(120);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path directory;

    @Test
    void aRunningClusterIsUpgradedNodeByNode() throws Exception {
        Place earlier = Place.HERE.withRelease(System.getProperty("holdfast.earlier"));
        try (ServerGroup group = new ServerGroup(directory, List.of(earlier, earlier, earlier), "", "");
                Crowd crowd = new Crowd(group.urls(), CLIENTS, SEED, Kept.FOR_EVER);
                OpenTransactions kinds = new OpenTransactions(group.urls());
                WorkDirectory files = WorkDirectory.create();
                EmbeddedDatabase database = EmbeddedDatabase.start(files);
                MailOrders shop = new MailOrders(database, group.urls(), directory.resolve("shop.txt"))) {
            shop.startShop(1);
            kinds.open("first");
            AtomicBoolean isUpgrading = new AtomicBoolean(true);
            FutureTask<Integer> rounds = new FutureTask<>(() -> runRounds(kinds, isUpgrading));
            Thread.startVirtualThread(rounds);
            Eventually.holds("the cluster has an id", LIMIT, () -> !group.id(0).isEmpty());
            String id = group.id(0);
            for (int node = 0; node < NODES; node++) {
                awaitProgress(crowd, shop);
                group.get(node).sigterm();
                assertThat(group.get(node).awaitEnd()).isZero();
                group.get(node).upgrade();
                group.get(node).startAgain();
                group.get(node).awaitListening();
                awaitProgress(crowd, shop);
                crowd.askForTheYoungest(50);
                if (node == NODES - 2) {
                    leadWithUpgradedNode(group);
                    kinds.open("mixed");
                    kinds.complete("mixed");
                    kinds.open("last");
                    assertThat(signalError(group)).isEqualTo("unsupported");
                }
            }
            Eventually.holds("every node has kept the id", LIMIT,
                    () -> id.equals(group.id(0)) && id.equals(group.id(1)) && id.equals(group.id(2)));
            for (int node = 0; node < NODES; node++) {
                group.get(node).sigkill();
                awaitProgress(crowd, shop);
                group.get(node).startAgain();
                group.get(node).awaitListening();
            }
            awaitProgress(crowd, shop);
            assertThat(group.id(2)).isEqualTo(id);
            isUpgrading.set(false);
            Eventually.holds("signals are active", LIMIT, () -> signalError(group).equals("not_found"));
            kinds.complete("first");
            kinds.complete("last");
            for (String round : List.of("first", "mixed", "last")) {
                kinds.verify(round);
            }
            for (int round = 0; round < rounds.get(); round++) {
                kinds.verify("r" + round);
            }
            // The last messages can finish only while the shop runs, and its verification ends it.
            shop.startShop(0);
            crowd.settle();
            shop.verify();
            List<String> violations = crowd.violations();
            System.out.println("UPGRADE: acknowledged=" + crowd.acknowledged() + " rounds=" + rounds.get()
                    + " orders=" + shop.orders() + " violations=" + violations.size());
            assertThat(violations).isEmpty();
        }
    }

    private static String signalError(ServerGroup group) throws Exception {
        try (ApiWire api = new ApiWire(group.get(group.awaitLeader()).url())) {
            return api.post("transactions/nobody/signals", "{\"name\": \"paid\", \"id\": \"1\"}").json().path("code")
                    .asText();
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

    /** The shop is not restarted, so its client has to reconnect by itself, both as a sender and as a participant. */
    private static void awaitProgress(Crowd crowd, MailOrders shop) throws Exception {
        long answers = crowd.answers() + 100;
        long mails = shop.orders() + 10;
        Eventually.holds("dtm's clients get answers", LIMIT, () -> crowd.answers() >= answers);
        Eventually.holds("new orders get their mails", LIMIT, () -> shop.mails() >= mails);
    }
}
