package io.holdfast.tests.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.admin.health.CheckResult;
import io.holdfast.admin.health.Finding;
import io.holdfast.admin.health.Risk;
import io.holdfast.tests.faults.FaultyLibc;
import io.holdfast.tests.process.Cli;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.Place;
import io.holdfast.tests.process.ServerGroup;
import io.holdfast.tests.process.SmallDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("nightly")
class ClusterRisksIT {

    private static final List<Place> THREE = Collections.nCopies(3, Place.HERE);

    @TempDir
    Path directory;

    private ServerGroup cluster(List<Place> places) throws Exception {
        return new ServerGroup(directory, places, Doctor.configuration(directory, ""), Doctor.token("root"));
    }

    @Test
    void healthyClusterUnderLoadHasNoFinding() throws Exception {
        try (ServerGroup cluster = cluster(THREE);
                Warehouse warehouse = new Warehouse();
                Doctor doctor = new Doctor(directory, cluster.get((cluster.awaitLeader() + 1) % 3))) {
            doctor.awaitClean(Risk.NODES);
            Callable<?> order = () -> assertThat(doctor.post("shop", "sagas", warehouse.saga())).isLessThan(300);
            try (var _ = new Load(10, order); var _ = new Load(10, order)) {
                for (int i = 0; i < 100; i++) {
                    JsonNode report = doctor.get("viewer", "health-report");
                    assertThat(report.findValuesAsText("status")).as("%s", report).containsOnly("clean", "skipped");
                    Eventually.pass(300);
                }
                Cli.Outcome outcome = doctor.run("viewer");
                assertThat(outcome.exitCode()).as(outcome.out()).isZero();
            }
        }
    }

    @Test
    void stoppedNodesAndDifferentSettings() throws Exception {
        try (ServerGroup cluster = cluster(THREE); Doctor doctor = new Doctor(directory, cluster.get(0))) {
            doctor.awaitFound(Risk.TOKENS_AND_QUOTAS, "operator");
            try (Doctor third = new Doctor(directory, cluster.get(2))) {
                third.get("operator", "settings");
                doctor.awaitGone(Risk.TOKENS_AND_QUOTAS, "operator");
            }
            assertThat(doctor.awaitFound(Risk.NODES, "n3: The node does not respond. One more").toString())
                    .contains("systemctl start holdfast");
            assertThat(doctor.check(Risk.TOKENS_AND_QUOTAS).status()).isEqualTo(CheckResult.Status.INCOMPLETE);
            cluster.get(1).sigkill();
            assertThat(doctor.run("viewer").out())
                    .contains("n2: The node does not respond. The cluster has no quorum.");

            String settings = Files.readString(directory.resolve("settings.yaml"));
            Path other = Files.writeString(directory.resolve("other.yaml"), "tenants: [acme]\n" + settings);
            Path config = directory.resolve("n2.yaml");
            Files.writeString(config, Files.readString(config).replace("settings.yaml", "other.yaml"));
            cluster.get(1).startAgain();
            cluster.get(2).startAgain();
            doctor.awaitClean(Risk.NODES);
            doctor.paste(doctor.awaitPrinted(Risk.SETTINGS, "differ"), Map.of("NODE_SETTINGS", other.toString()));
            doctor.awaitClean(Risk.SETTINGS);
        }
    }

    @Test
    void thePrintedCommandAddsAThirdMember() throws Exception {
        try (ServerGroup cluster = new ServerGroup(directory, 2, 1, "");
                Doctor doctor = new Doctor(directory, cluster.get(0))) {
            Finding finding = doctor.awaitPrinted(Risk.NODES, "fewer than three");
            String[] member = cluster.member(cluster.startSpare(List.of(0, 1))).split(" ", -1);
            doctor.paste(finding, Map.of("NODE_ID", member[0], "NODE_ADDRESS", member[1], "NODE_URL", member[2]));
            doctor.awaitClean(Risk.NODES);
        }
    }

    @Test
    void wrongClockAndSlowDisk() throws Exception {
        FaultyLibc libc = new FaultyLibc(FaultyLibc.compile(directory), directory.resolve("faults"));
        try (ServerGroup cluster = cluster(
                List.of(new Place("127.0.0.1", List.of(), libc.environment()), Place.HERE, Place.HERE));
                Doctor doctor = new Doctor(directory, cluster.get(1))) {
            libc.moveClock(30);
            assertThat(doctor.awaitFound(Risk.NODES, "The clock is").toString()).contains("timedatectl");
            libc.moveClock(0);
            doctor.awaitClean(Risk.NODES);

            assertThat(doctor.post("root", "cluster/members/n1/lead", "")).isEqualTo(200);
            libc.slowSyncs(250);
            try (var _ = new Load(1_000, () -> doctor.post("shop", "transactions", "{\"mode\":\"tcc\"}"))) {
                doctor.fix(Risk.NODES, "Durable writes");
            }
        }
    }

    @Test
    void nearlyFullDisk() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(Files.createDirectory(directory.resolve("data")), 900);
                Doctor doctor = Doctor.start(directory, Place.HERE, "")) {
            doctor.awaitFound(Risk.NODES, "The store has");
            disk.grow(4_000);
            doctor.awaitClean(Risk.NODES);
        }
    }
}
