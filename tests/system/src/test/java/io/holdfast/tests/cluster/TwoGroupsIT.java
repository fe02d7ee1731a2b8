package io.holdfast.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.tests.process.Audit.Kept;
import io.holdfast.tests.process.Crowd;
import io.holdfast.tests.process.DtmWire;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.ServerGroup;
import io.holdfast.tests.process.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two groups on one network, with nodes of the same names, whose addresses are exchanged while both work. */
class TwoGroupsIT {

    private static final int NODES = 3;
    private static final int CLIENTS = 4;
    private static final int ASKED = 50;
    private static final long SECONDS = Long.getLong("holdfast.exchangeSeconds", 60);
    private static final long SEED = Long.getLong("holdfast.seed", 20_261_222);
    private static final Duration LIMIT = Duration.ofSeconds(120);

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path directory;

    @Test
    @Tag("nightly")
    void nothingOfOneGroupGetsIntoTheOther() throws Exception {
        SplittableRandom random = new SplittableRandom(SEED);
        int exchanges = 0;
        try (ServerGroup first = new ServerGroup(Files.createDirectory(directory.resolve("first")), NODES, "");
                ServerGroup second = new ServerGroup(Files.createDirectory(directory.resolve("second")), NODES, "");
                Crowd ofFirst = new Crowd(first.urls(), CLIENTS, SEED, Kept.FOR_EVER);
                Crowd ofSecond = new Crowd(second.urls(), CLIENTS, SEED + 1, Kept.FOR_EVER)) {
            String firstId = first.id(0);
            String secondId = second.id(0);
            assertThat(firstId).isNotEmpty().isNotEqualTo(secondId);
            long endNanos = System.nanoTime() + Duration.ofSeconds(SECONDS).toNanos();
            while (System.nanoTime() < endNanos) {
                int one = random.nextInt(NODES);
                int other = random.nextInt(NODES);
                first.get(one).sigkill();
                second.get(other).sigkill();
                try (ServerProcess stranger = first.startWithLogAt(one, second.logPort(other));
                        ServerProcess otherStranger = second.startWithLogAt(other, first.logPort(one))) {
                    stranger.awaitListening();
                    otherStranger.awaitListening();
                    // Long enough for an election that counts the vote of a stranger.
                    Eventually.pass(random.nextLong(2_000, 6_000));
                    int third = (one + 1) % NODES;
                    first.get(third).sigkill();
                    Eventually.pass(random.nextLong(500, 4_000));
                    first.get(third).startAgain();
                    stranger.sigkill();
                    otherStranger.sigkill();
                }
                first.get(one).startAgain();
                second.get(other).startAgain();
                goOn(ofFirst);
                goOn(ofSecond);
                ofFirst.askForTheYoungest(ASKED);
                ofSecond.askForTheYoungest(ASKED);
                exchanges++;
            }
            for (int node = 0; node < NODES; node++) {
                assertThat(first.id(node)).isEqualTo(firstId);
                assertThat(second.id(node)).isEqualTo(secondId);
            }
            ofFirst.settle();
            ofSecond.settle();
            List<String> violations = ofFirst.violations();
            violations.addAll(ofSecond.violations());
            System.out.println("TWO GROUPS: seed=" + SEED + " exchanges=" + exchanges + " acknowledged="
                    + ofFirst.acknowledged() + "+" + ofSecond.acknowledged() + " violations=" + violations.size());
            assertThat(violations).isEmpty();
            assertThat(gidsOf(second, SEED)).as("transactions of the first group in the second").isZero();
            assertThat(gidsOf(first, SEED + 1)).as("transactions of the second group in the first").isZero();
        }
    }

    private static void goOn(Crowd crowd) throws Exception {
        long until = crowd.answers() + 20;
        Eventually.holds("clients get answers", LIMIT, () -> crowd.answers() >= until);
    }

    /** How many transactions a group has of the clients with that seed, who name theirs after it. */
    private static long gidsOf(ServerGroup group, long seed) throws Exception {
        try (DtmWire wire = new DtmWire(group.get(0).url())) {
            return wire.get("all?limit=1000").body().split("\"gid\":\"s" + seed + "-", -1).length - 1L;
        }
    }
}
