package io.holdfast.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.components.FreePort;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.Place;
import io.holdfast.tests.process.ServerGroup;
import io.holdfast.tests.process.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The data of an earlier release opens, and its unfinished transactions complete. scripts/upgrade.sh builds that release. */
@EnabledIfSystemProperty(named = "holdfast.earlier", matches = ".+", disabledReason = "needs an earlier release: scripts/upgrade.sh")
class UpgradeIT {

    private final Place earlier = Place.HERE.withRelease(System.getProperty("holdfast.earlier"));

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path directory;

    /** A clean stop leaves the transactions in a snapshot, and a kill leaves them in the log. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void unfinishedTransactionsOfASingleServerComplete(boolean stopsCleanly) throws Exception {
        try (ServerProcess server = ServerProcess.start(earlier, directory.resolve("data"), FreePort.choose())) {
            server.awaitListening();
            upgradeWithOpenTransactions(List.of(server), stopsCleanly);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void unfinishedTransactionsOfAStoppedClusterComplete(boolean stopsCleanly) throws Exception {
        try (ServerGroup group = new ServerGroup(directory, List.of(earlier, earlier, earlier), "", "")) {
            upgradeWithOpenTransactions(group.servers(), stopsCleanly);
            Eventually.holds("the cluster has an id", Duration.ofMinutes(2), () -> !group.id(0).isEmpty()
                    && group.id(0).equals(group.id(1)) && group.id(0).equals(group.id(2)));
        }
    }

    private static void upgradeWithOpenTransactions(List<ServerProcess> servers, boolean stopsCleanly)
            throws Exception {
        try (OpenTransactions kinds = new OpenTransactions(servers.stream().map(ServerProcess::url).toList())) {
            kinds.open("finished");
            kinds.complete("finished");
            kinds.open("open");
            for (ServerProcess server : servers) {
                if (stopsCleanly) {
                    server.sigterm();
                    assertThat(server.awaitEnd()).isZero();
                } else {
                    server.sigkill();
                }
            }
            for (ServerProcess server : servers) {
                server.upgrade();
                server.startAgain();
            }
            for (ServerProcess server : servers) {
                server.awaitListening();
            }
            kinds.complete("open");
            kinds.verify("finished");
            kinds.verify("open");
        }
    }
}
