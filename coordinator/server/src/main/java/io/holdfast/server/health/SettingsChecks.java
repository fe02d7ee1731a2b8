package io.holdfast.server.health;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.api.internal.Durations;
import io.holdfast.config.Principal;
import io.holdfast.config.Role;
import io.holdfast.server.settings.FlowRule;
import io.holdfast.server.settings.NamedToken;
import io.holdfast.server.settings.Settings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Checks the leader's settings, and compares them with what the nodes report. */
final class SettingsChecks {

    private SettingsChecks() {
    }

    static void consistency(JsonNode cluster, CheckResult.Builder result) {
        List<JsonNode> nodes = reporting(cluster, result);
        String reference = cluster.path("answeredBy").asText();
        String expected = nodes.stream().filter(node -> NodeChecks.id(node).equals(reference))
                .map(node -> node.path("settingsSha256").asText()).findAny().orElse("");
        ShellCommand validate = ShellCommand.holdfast("doctor", "--settings").variable("SETTINGS_FILE");
        for (JsonNode node : nodes) {
            if (node.path("settingsRefused").asBoolean() || node.path("settingsUnreadable").asBoolean()) {
                result.find(NodeChecks.id(node), "The node cannot load its settings and still uses earlier ones.",
                        "Correct or restore the document. This command shows the cause.", validate);
            } else if (nodes.size() > 1 && !node.path("settingsSha256").asText().equals(expected)) {
                result.find(NodeChecks.id(node), "The settings differ from those of " + reference + ".",
                        "Deploy the same document to every node. This command lists the nodes that lack it.", validate);
            }
        }
    }

    static void ineffectiveRules(Settings settings, boolean hasToken, CheckResult.Builder result) {
        for (FlowRule rule : settings.flowRules()) {
            if (!isEffective(rule, settings, hasToken)) {
                result.find(rule.name(), "The flow rule has no effect, because its token or tenant does not exist.",
                        "Correct the name, or remove the rule.", SettingsEdits.removeRule(rule));
            }
        }
    }

    /** On a server without a token, callers choose their names. */
    private static boolean isEffective(FlowRule rule, Settings settings, boolean hasToken) {
        return rule.namesCaller(name -> !hasToken || settings.tokens().containsKey(name))
                && rule.namesTenant(settings.tenants());
    }

    static void quotas(Settings settings, boolean hasToken, long maxUnfinished, CheckResult.Builder result) {
        List<FlowRule> rules = settings.flowRules().stream().filter(rule -> isEffective(rule, settings, hasToken))
                .toList();
        List<String> unlimited = settings.tenants().stream()
                .filter(tenant -> rules.stream().noneMatch(rule -> limits(rule, tenant, settings))).toList();
        if (!unlimited.isEmpty()) {
            result.find("tenants", "No flow rule limits " + Names.list(unlimited) + ".",
                    "Add a quota, so that one tenant cannot use all capacity. This one allows each tenant half of it.",
                    SettingsEdits.addTenantQuota(Math.max(1, maxUnfinished / 2)));
        }
    }

    private static boolean limits(FlowRule rule, String tenant, Settings settings) {
        NamedToken token = settings.tokens().get(rule.resource());
        boolean selects = rule.limitApp().equals(tenant) || rule.limitApp().equals(FlowRule.OTHER_APP);
        return token == null || token.tenant() == null
                ? selects
                : tenant.equals(token.tenant()) && (selects || rule.limitApp().equals(FlowRule.DEFAULT_APP));
    }

    static void unusedTokens(Settings settings, JsonNode cluster, Duration threshold, CheckResult.Builder result) {
        if (settings.tokens().isEmpty()) {
            return;
        }
        List<JsonNode> nodes = reporting(cluster, result);
        if (nodes.size() < cluster.path("nodes").size()) {
            return;
        }
        List<String> undecided = new ArrayList<>();
        for (NamedToken token : new TreeMap<>(settings.tokens()).values()) {
            long seconds = nodes.stream()
                    .mapToLong(node -> node.path("unusedTokenSeconds").path(token.name()).asLong(-1))
                    .min().orElse(-1);
            if (seconds >= threshold.toSeconds()) {
                result.find(token.name(),
                        "No node has seen this token for " + Durations.describe(seconds * 1_000) + ".",
                        "Disable it, unless it is kept for emergencies.", SettingsEdits.disableToken(token));
            } else if (seconds >= 0) {
                undecided.add(token.name());
            }
        }
        if (!undecided.isEmpty()) {
            result.skip("Unused so far, but observed for less than " + Durations.describe(threshold.toMillis()) + ": "
                    + Names.list(undecided) + ".");
        }
    }

    /** @param users what each token is used for, by its name */
    static void adminTokens(Settings settings, Map<String, Set<String>> users, CheckResult.Builder result) {
        users.forEach((name, uses) -> {
            NamedToken token = settings.tokens().get(name);
            String message = "This admin token is used by " + Names.list(uses) + ".";
            if (name.equals(Principal.ROOT.name())) {
                result.find(name, message,
                        "Give each service a named token with the role service; see docs/operations/access.md.");
            } else if (token != null && token.role() == Role.ADMIN) {
                result.find(name, message,
                        "Reduce its role. If administrators share it, give them another token first.",
                        SettingsEdits.restrictToService(token));
            }
        });
    }

    private static List<JsonNode> reporting(JsonNode cluster, CheckResult.Builder result) {
        List<JsonNode> nodes = new ArrayList<>();
        for (JsonNode node : cluster.path("nodes")) {
            if (node.path("reachable").asBoolean() && !node.has("problem")) {
                nodes.add(node);
            } else {
                result.incomplete("Node " + NodeChecks.id(node) + " did not report its status.");
            }
        }
        return nodes;
    }
}
