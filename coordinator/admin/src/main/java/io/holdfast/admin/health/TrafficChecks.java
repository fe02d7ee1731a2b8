package io.holdfast.admin.health;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.admin.overview.Overview;
import io.holdfast.admission.settings.FlowRule;
import io.holdfast.admission.settings.Settings;
import io.holdfast.api.internal.Durations;
import io.holdfast.runtime.trace.TraceCoverage;
import io.holdfast.seata.translation.Incident;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Checks what the leader has observed of begins and participant calls. */
final class TrafficChecks {

    /** Fewer are probably manual requests. */
    private static final int MIN_UNTRACED = 10;
    private static final long MAX_RULE_COUNT = 1_000_000_000;

    private TrafficChecks() {
    }

    static void stuck(Overview overview, CheckResult.Builder result) {
        if (!overview.complete()) {
            result.incomplete("Not all unfinished transactions could be read.");
        }
        Map<String, Long> byTarget = new LinkedHashMap<>();
        long unlisted = overview.needAttention();
        for (Overview.Cause cause : overview.causes()) {
            long count = cause.needAttention();
            unlisted -= count;
            if (cause.waitsFor() == Overview.Party.RESTORE) {
                result.find("held", "Transactions that are held after a restore: " + cause.count() + ".",
                        "Compare them with their participants' data by running holdfast doctor --fence, and then release them with"
                                + " holdfast tx resume. See \"After a restore\" in docs/operations/backup.md.",
                        ShellCommand.holdfast("tx", "list", "--held"));
            } else if (cause.waitsFor() == Overview.Party.REPAIR) {
                needRepair(cause, result);
            } else if (count > 0 && cause.waitsFor() != Overview.Party.OPERATOR) {
                byTarget.merge(cause.target(), count, Long::sum);
            }
        }
        byTarget.forEach((target, count) -> needAttention(target, count, result));
        if (unlisted > 0) {
            result.incomplete("Further transactions that need attention: " + unlisted + ".");
        }
        if (overview.paused() > 0) {
            // The filter also matches held transactions.
            boolean holdsSome = overview.causes().stream()
                    .anyMatch(cause -> cause.waitsFor() == Overview.Party.RESTORE);
            result.find("paused", "Paused transactions: " + overview.paused() + ".",
                    "See why with holdfast tx list --paused. Resume them when the reason no longer applies.",
                    ShellCommand.holdfast("tx", holdsSome ? "list" : "resume", "--paused"));
        }
    }

    private static void needRepair(Overview.Cause cause, CheckResult.Builder result) {
        String oldest = cause.count() + ". The oldest is " + cause.oldest().gid() + ".";
        ShellCommand show = ShellCommand.holdfast("tx", "show", cause.oldest().gid());
        // Only the error of an incident is quoted. Others can contain the response of a participant.
        Incident.all().stream()
                .filter(incident -> !cause.error().isEmpty() && incident.advice().startsWith(cause.error()))
                .findFirst().ifPresentOrElse(
                        incident -> result.find("blocked",
                                "Incidents: " + oldest + " Cause: " + incident.advice() + ".",
                                "The command shows the oldest. After the review, close them all with"
                                        + " holdfast tx settle --incidents --reason TEXT.",
                                show),
                        () -> result.find("blocked", "Blocked transactions or rejected messages: " + oldest,
                                "Check and repair the data of each, as its report describes. The command shows the oldest.",
                                show));
    }

    private static void needAttention(String target, long count, CheckResult.Builder result) {
        if (target.isEmpty()) {
            result.find("callers", "Transactions that need attention and wait for their caller: " + count + ".",
                    "Unless the callers keep them open on purpose, cancel them. The command lists them and asks first.",
                    ShellCommand.holdfast("tx", "cancel", "--needs-attention", "--state=TRYING",
                            "--reason=abandoned by the caller"));
        } else {
            result.find(target, "Transactions that need attention and wait for this participant: " + count + ".",
                    "See the error with holdfast tx overview. They may also wait for others. Follow its advice, or repair the participant and retry.",
                    ShellCommand.holdfast("tx", "retry", "--target=" + target, "--needs-attention"));
        }
    }

    /** @param participants the response of {@code GET /api/v1/participants} */
    static void latency(JsonNode participants, CheckResult.Builder result) {
        List<String> unknown = new ArrayList<>();
        for (JsonNode participant : listed(participants, result)) {
            String target = participant.path("target").asText();
            String verdict = participant.path("latency").asText();
            if (verdict.equals("slower")) {
                result.find(target, "Calls take " + participant.path("p95Millis").asLong() + " ms (p95), up from "
                        + participant.path("baselineP95Millis").asLong() + " ms within the last hour.",
                        "Check the participant's load, database and latest deployment. This command lists the waiting transactions.",
                        ShellCommand.holdfast("tx", "list", "--target=" + target));
            } else if (!verdict.equals("normal") && participant.path("callsLastMinute").asLong() > 0
                    && Incident.all().stream().noneMatch(incident -> incident.address().equals(target))) {
                unknown.add(target);
            }
        }
        if (!unknown.isEmpty()) {
            result.skip("Too few calls to compare the latency of " + Names.list(unknown) + ".");
        }
    }

    static JsonNode listed(JsonNode participants, CheckResult.Builder result) {
        if (!participants.path("complete").asBoolean()) {
            result.incomplete("There are more participants than the server lists.");
        }
        return participants.path("participants");
    }

    /** @param periods see {@link RejectionHistory#sample} */
    static void rejections(Map<String, Duration> periods, Settings settings, Duration threshold,
            CheckResult.Builder result) {
        boolean isExplained = false;
        for (FlowRule rule : settings.flowRules()) {
            Duration period = periods.getOrDefault(rule.name(), Duration.ZERO);
            if (period.compareTo(threshold) >= 0) {
                isExplained = true;
                result.find(rule.name(),
                        "The flow rule has been rejecting transactions for " + Durations.describe(period.toMillis())
                                + ".",
                        rule.count() == 0
                                ? "The rule blocks everything. If that is no longer intended, choose a limit."
                                : "If the participants can take more load, double the limit.",
                        rule.count() == 0
                                ? SettingsEdits.chooseCount(rule)
                                : SettingsEdits.setCount(rule,
                                        Math.min(MAX_RULE_COUNT, (long) Math.ceil(2 * rule.count()))));
            }
        }
        Duration period = periods.getOrDefault(RejectionHistory.SERVER, Duration.ZERO);
        if (!isExplained && period.compareTo(threshold) >= 0) {
            result.find(RejectionHistory.SERVER,
                    "Requests have been rejected as overloaded for " + Durations.describe(period.toMillis()) + ".",
                    "The clients' error names the limit. Raise it, or clear the backlog that this command shows.",
                    ShellCommand.holdfast("tx", "overview"));
        }
    }

    /** @param services null if tracing is disabled */
    static void traces(@Nullable Map<String, TraceCoverage.Begins> services, CheckResult.Builder result) {
        if (services == null) {
            result.skip("Tracing is not enabled on the server.");
            return;
        }
        services.forEach((service, begins) -> {
            if (begins.untraced() >= MIN_UNTRACED) {
                result.find(service,
                        begins.untraced() + " of this token's last " + begins.count()
                                + " transactions began without a trace.",
                        "Instrument the service, so that it sends traceparent; see docs/operations/tracing.md.");
            }
        });
    }
}
