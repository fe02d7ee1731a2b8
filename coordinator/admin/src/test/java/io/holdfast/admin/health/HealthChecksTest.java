package io.holdfast.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.admission.settings.Settings;
import io.holdfast.admission.settings.SettingsParser;
import io.holdfast.delivery.branch.InstanceView;
import io.holdfast.delivery.branch.InstanceView.ImplementedBranch;
import io.holdfast.protocol.Answers;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HealthChecksTest {

    private final CheckResult.Builder result = CheckResult.of(Risk.NODES);

    private static InstanceView instance(String version, @Nullable String tenant, String hash,
            String... fences) {
        return new InstanceView("stock", version, "stock", "service", tenant, true, 1, 0, true,
                Stream.of(fences)
                        .map(fence -> new ImplementedBranch("stock", fence, "local", hash, false, null,
                                List.of("stock")))
                        .toList(),
                List.of(new InstanceView.CalledBranch("stock", hash, false)));
    }

    @ParameterizedTest
    @CsvSource({"1.9.0, FOUND", "1.10.0-SNAPSHOT, FOUND", "1.10.0, CLEAN", "2.0.0, CLEAN",
            "unknown, INCOMPLETE"})
    void comparesClientVersions(String version, CheckResult.Status expected) {
        new InstanceChecks(List.of(instance(version, null, "h", "a"))).versions("1.10.0", result);

        assertThat(result.build().status()).isEqualTo(expected);
    }

    @Test
    void nodeWithoutSigningKeysIsReported() {
        ObjectNode cluster = Answers.object();
        cluster.putArray("nodes").addObject().put("id", "n1").put("reachable", true).put("jwtKeysProblem",
                "status 404");
        CheckResult.Builder result = CheckResult.of(Risk.SETTINGS);

        SettingsChecks.consistency(cluster, result);

        assertThat(result.build().findings()).singleElement().asString().contains("jwt.jwksUri", "status 404");
    }

    @Test
    void tenantsAndRoutedDatabasesDoNotConflict() {
        InstanceChecks checks = new InstanceChecks(
                List.of(instance("1", "acme", "h", "a", "b"), instance("1", "acme", "h", "b", "a"),
                        instance("1", "zeta", "other", "c")));
        checks.contracts(result);
        checks.fences(result);
        checks.cycles(result);

        assertThat(result.build().findings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"5000, 0, 0, CLEAN", "5001, 0, 0, FOUND", "0, -3000, 10, FOUND", "0, 3000, 1500, INCOMPLETE"})
    void toleratesSomeLagAndUncertainClocks(long lag, long offset, long uncertainty, CheckResult.Status expected) {
        ObjectNode cluster = new ObjectMapper().createObjectNode();
        cluster.putArray("nodes").addObject().put("reachable", true).put("ready", true).put("logFreeBytes", 1)
                .put("storeFreeBytes", 1)
                .put("lagEntries", lag).put("clockOffsetMillis", offset).put("clockUncertaintyMillis", uncertainty);

        NodeChecks.availability(cluster, result);

        assertThat(result.build().status()).isEqualTo(expected);
    }

    @Test
    void leadershipNeverMovesToASlowOrLaggingNode() {
        ObjectNode cluster = new ObjectMapper().createObjectNode();
        var nodes = cluster.putArray("nodes");
        nodes.addObject().put("id", "slow").put("ready", true).put("syncP99Millis", 300);
        nodes.addObject().put("id", "behind").put("ready", true).put("lagEntries", 9_000);
        nodes.addObject().put("id", "fast").put("ready", true);

        NodeChecks.syncLatency(cluster, slowSamples(16), result);

        assertThat(result.build().findings()).extracting(Finding::command)
                .containsExactly(ShellCommand.holdfast("members", "lead", "fast"));
    }

    @Test
    void aShortHistoryOfSlowWritesIsNotClean() {
        NodeChecks.syncLatency(new ObjectMapper().createObjectNode(), slowSamples(3), result);

        assertThat(result.build().status()).isEqualTo(CheckResult.Status.SKIPPED);
    }

    private static ObjectNode slowSamples(int count) {
        ObjectNode statistics = new ObjectMapper().createObjectNode();
        for (int i = 0; i < count; i++) {
            statistics.withArray("samples").addObject().put("syncP99Millis", 300);
        }
        return statistics;
    }

    @Test
    void aCommandForAnUnknownHostNeverRunsLocally() {
        ObjectNode cluster = new ObjectMapper().createObjectNode();
        cluster.putArray("nodes").addObject().put("api", "http://node_1:36789");

        NodeChecks.availability(cluster, result);

        assertThat(result.build().findings().toString()).contains("ssh \"${NODE_HOST:?}\" sudo systemctl");
    }

    @Test
    void aPauseEndsAPeriodOfRejections() {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        RejectionHistory history = new RejectionHistory(meters);
        List<Long> lengths = Stream.of(0, 20, 40, 80).map(second -> {
            meters.timer("holdfast.http.request", "status", "429").record(Duration.ZERO);
            return history.sample(TimeUnit.SECONDS.toNanos(second)).values().iterator().next().toSeconds();
        }).toList();

        assertThat(lengths).containsExactly(0L, 20L, 40L, 0L);
    }

    @Test
    void failedSourcesMakeTheirChecksIncomplete() {
        HealthReport report = new Observations(Instant.EPOCH, Settings.EMPTY, true, false,
                new InstanceChecks(List.of()),
                new ObjectMapper().createObjectNode(), Map.of(), null, failed(), failed(), failed(), failed(), failed())
                .evaluate(Thresholds.DEFAULT);

        assertThat(report.checks()).filteredOn(check -> check.status() == CheckResult.Status.INCOMPLETE)
                .extracting(CheckResult::id)
                .containsExactly("R5", "R6", "R8", "R10", "R12", "R15", "R17", "R19", "R21", "R22");
        assertThat(report.count(CheckResult.Status.CLEAN)).as("nothing was observed").isZero();
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "true, 0"})
    void flowRuleCanNameASeataApplication(boolean servesSeata, int findings) {
        Settings settings = SettingsParser
                .parse("test", "flow-rules: [{resource: orders, grade: qps, count: 5}]\nversion: 1").settings();
        HealthReport report = new Observations(Instant.EPOCH, settings, true, servesSeata,
                new InstanceChecks(List.of()),
                new ObjectMapper().createObjectNode(), Map.of(), null, failed(), failed(), failed(), failed(), failed())
                .evaluate(Thresholds.DEFAULT);

        assertThat(report.checks()).filteredOn(check -> check.id().equals("R12")).flatMap(CheckResult::findings)
                .hasSize(findings);
    }

    private static <T> CompletableFuture<T> failed() {
        return CompletableFuture.failedFuture(new TimeoutException());
    }
}
