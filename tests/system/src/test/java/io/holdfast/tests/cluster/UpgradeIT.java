package io.holdfast.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.tests.process.Audit.Kept;
import io.holdfast.tests.process.Crowd;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.Place;
import io.holdfast.tests.process.ServerGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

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
                Crowd crowd = new Crowd(group.urls(), CLIENTS, SEED, Kept.FOR_EVER)) {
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
            crowd.settle();
            List<String> violations = crowd.violations();
            System.out.println("UPGRADE: acknowledged=" + crowd.acknowledged() + " violations=" + violations.size());
            assertThat(violations).isEmpty();
        }
    }

    private static void goOn(Crowd crowd) throws Exception {
        long until = crowd.answers() + 100;
        Eventually.holds("clients get answers", LIMIT, () -> crowd.answers() >= until);
    }
}
