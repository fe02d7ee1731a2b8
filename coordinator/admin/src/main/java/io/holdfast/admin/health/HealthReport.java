package io.holdfast.admin.health;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.admin.json.ApiJson;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The results of all checks, and their JSON form.
 *
 * @param recommendations see {@link Recommendations}
 */
public record HealthReport(Instant checkedAt, List<CheckResult> checks, List<Finding> recommendations) {

    public HealthReport {
        checks = List.copyOf(checks);
        recommendations = List.copyOf(recommendations);
    }

    /** A report in which no risk could be checked. */
    public static HealthReport unavailable(Instant now, String why) {
        return new HealthReport(now,
                Arrays.stream(Risk.values()).map(risk -> CheckResult.of(risk).incomplete(why).build()).toList(),
                List.of());
    }

    /** Replaces the results for the same risks. */
    public HealthReport with(List<CheckResult> results) {
        Map<String, CheckResult> byId = new LinkedHashMap<>();
        Stream.concat(checks.stream(), results.stream()).forEach(check -> byId.put(check.id(), check));
        return new HealthReport(checkedAt, List.copyOf(byId.values()), recommendations);
    }

    /** See {@link ShellCommand#withServerOptions}. */
    public HealthReport withServerOptions(String options) {
        return new HealthReport(checkedAt, checks.stream().map(check -> new CheckResult(check.id(), check.name(),
                check.title(), check.status(),
                check.findings().stream().map(one -> one.withServerOptions(options)).toList(),
                check.omittedFindings(), check.notes())).toList(), recommendations);
    }

    public long count(CheckResult.Status status) {
        return checks.stream().filter(check -> check.status() == status).count();
    }

    public ObjectNode toJson() {
        return ApiJson.tree(this);
    }

    /**
     * Reads a server's report. A risk that it omits, or whose status is unknown to this build, is incomplete.
     */
    public static HealthReport fromJson(JsonNode json, Instant now) {
        return new HealthReport(now, unavailable(now, "The server did not report this risk.").checks(),
                json.path("recommendations").valueStream().map(HealthReport::readFinding).toList())
                .with(json.path("checks").valueStream().map(HealthReport::readCheck).toList());
    }

    private static CheckResult readCheck(JsonNode json) {
        CheckResult.Status status = Arrays.stream(CheckResult.Status.values())
                .filter(one -> one.wireName().equals(json.path("status").asText())).findAny()
                .orElse(CheckResult.Status.INCOMPLETE);
        return new CheckResult(json.path("id").asText(), json.path("name").asText(), json.path("title").asText(),
                status, json.path("findings").valueStream().map(HealthReport::readFinding).toList(),
                json.path("omittedFindings").asInt(), json.path("notes").valueStream().map(JsonNode::asText).toList());
    }

    private static Finding readFinding(JsonNode json) {
        return new Finding(json.path("subject").asText(), json.path("message").asText(), json.path("advice").asText(),
                json.has("command")
                        ? new ShellCommand(json.path("command").asText(), json.path("usesServer").asBoolean())
                        : null);
    }
}
