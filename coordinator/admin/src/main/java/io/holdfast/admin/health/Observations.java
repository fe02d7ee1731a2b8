package io.holdfast.admin.health;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.admin.overview.Overview;
import io.holdfast.admission.settings.Settings;
import io.holdfast.core.LockSummary;
import io.holdfast.runtime.process.Version;
import io.holdfast.runtime.trace.TraceCoverage;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The inputs of one report, which is a function of them alone. Each future is done; a failed one makes its checks incomplete.
 *
 * @param hasToken whether the server requires credentials
 * @param servesSeata whether callers can also be applications of Seata, which have no token
 * @param traces   null if tracing is disabled
 */
record Observations(Instant now, Settings settings, boolean hasToken, boolean servesSeata, InstanceChecks instances,
        JsonNode statistics, Map<String, Duration> rejections, @Nullable Map<String, TraceCoverage.Begins> traces,
        CompletableFuture<ObjectNode> nodes, CompletableFuture<ObjectNode> participants,
        CompletableFuture<Overview> overview, CompletableFuture<RecentTransactions> recent,
        CompletableFuture<LockSummary> locks) {

    /** An administrator may begin a few transactions by hand. */
    private static final int MIN_SERVICE_BEGINS = 10;

    HealthReport evaluate(Thresholds thresholds) {
        return new HealthReport(now, Arrays.stream(Risk.values()).map(risk -> {
            CheckResult.Builder result = CheckResult.of(risk);
            try {
                check(risk, thresholds).accept(result);
            } catch (CompletionException e) {
                result.incomplete("The server could not read the data: " + e.getCause());
            }
            return result.build();
        }).toList(), nodes.thenApply(Recommendations::of).exceptionally(_ -> List.of()).join());
    }

    private Consumer<CheckResult.Builder> check(Risk risk, Thresholds thresholds) {
        return switch (risk) {
            case CONTRACT_MISMATCH -> instances::contracts;
            case CALL_CYCLE -> instances::cycles;
            case OUTDATED_CLIENT -> result -> instances.versions(Version.CURRENT, result);
            case DEPRECATED_BRANCH -> result -> instances.deprecations(recent.join().branchNames(), result);
            case UNPROTECTED_BRANCH -> result -> {
                instances.unfenced(result);
                recent.join().findIrreversible(result);
            };
            case IDEMPOTENCY -> result -> result.skip(
                    "Test each HTTP participant on a test instance: holdfast check-participant --url URL --watch URL.");
            case STUCK_TRANSACTIONS -> result -> {
                if (!NodeChecks.findPaused(nodes.join(), result)) {
                    TrafficChecks.stuck(overview.join(), result);
                }
            };
            case ORPHANED_RESERVATIONS, ORPHANED_XA -> result -> result.skip("Run holdfast doctor --fence JDBC_URL.");
            case NODES -> result -> {
                NodeChecks.availability(nodes.join(), result);
                NodeChecks.syncLatency(nodes.join(), statistics, result);
            };
            case MIGRATION -> result -> result.skip("During a migration, run holdfast doctor --move FILE.");
            case SETTINGS -> result -> {
                SettingsChecks.ineffectiveRules(settings, hasToken && !servesSeata, result);
                SettingsChecks.consistency(nodes.join(), result);
            };
            case REDIS_EVICTION -> instances::eviction;
            case DEGRADATION -> result -> {
                TrafficChecks.rejections(rejections, settings, thresholds.rejecting(), result);
                TrafficChecks.latency(participants.join(), result);
            };
            case UNTRACED_TRANSACTIONS -> result -> TrafficChecks.traces(traces, result);
            case TOKENS_AND_QUOTAS ->
                result -> SettingsChecks.unusedTokens(settings, nodes.join(), thresholds.unused(), result);
            case MISSING_INSTANCE -> result -> instances.missing(participants.join(), now, result);
            case FENCE_MISMATCH -> instances::fences;
            case ADMIN_TOKEN -> this::adminTokens;
            case ROW_LOCKS -> result -> LockChecks.holders(locks.join(), now, thresholds.locked(), result);
        };
    }

    private void adminTokens(CheckResult.Builder result) {
        if (!hasToken) {
            result.skip("The server requires no token.");
            return;
        }
        Map<String, Set<String>> users = instances.servicesByToken();
        recent.join().tokens(MIN_SERVICE_BEGINS)
                .forEach(token -> users.putIfAbsent(token, Set.of("a caller that begins transactions")));
        SettingsChecks.adminTokens(settings, users, result);
    }
}
