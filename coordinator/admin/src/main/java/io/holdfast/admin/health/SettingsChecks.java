package io.holdfast.admin.health;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.admission.settings.FlowRule;
import io.holdfast.admission.settings.NamedToken;
import io.holdfast.admission.settings.Settings;
import io.holdfast.api.internal.Durations;
import io.holdfast.auth.Principal;
import io.holdfast.auth.Role;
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
        String destination = " Set NODE_SETTINGS to HOST:PATH of the node's file. With etcd or a ConfigMap, deploy as usual.";
        for (JsonNode node : nodes) {
            if (node.path("settingsRefused").asBoolean() || node.path("settingsUnreadable").asBoolean()) {
                result.find(NodeChecks.id(node), "The node cannot load its settings and still uses earlier ones.",
                        "Correct the document, and deploy it again." + destination, SettingsEdits.deploy());
            } else if (nodes.size() > 1 && !node.path("settingsSha256").asText().equals(expected)) {
                result.find(NodeChecks.id(node), "The settings differ from those of " + reference + ".",
                        "Deploy the current document to whichever of the two lacks it." + destination,
                        SettingsEdits.deploy());
            }
            if (node.has("jwtKeysProblem")) {
                result.find(NodeChecks.id(node),
                        "The node cannot load signing keys from jwt.jwksUri, so it may refuse valid JWTs: "
                                + node.path("jwtKeysProblem").asText() + ".",
                        "Check that the node reaches the URL and trusts its certificate. Otherwise correct the URL,"
                                + " and deploy the settings." + destination,
                        SettingsEdits.deploy());
            }
        }
    }

    static void ineffectiveRules(Settings settings, boolean namesAreTokens, CheckResult.Builder result) {
        for (FlowRule rule : settings.flowRules()) {
            if (!isEffective(rule, settings, namesAreTokens)) {
                result.find(rule.name(), "The flow rule has no effect, because its token or tenant does not exist.",
                        "Correct the name, or remove the rule.", SettingsEdits.removeRule(rule));
            }
        }
    }

    /** On a server without a token, and in Seata's protocol, callers choose their names. */
    private static boolean isEffective(FlowRule rule, Settings settings, boolean namesAreTokens) {
        return rule.namesCaller(name -> !namesAreTokens || settings.tokens().containsKey(name))
                && rule.namesTenant(settings.tenants());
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
                        "Disable it, unless it is kept for on-call staff, a standby or an infrequent job.",
                        SettingsEdits.disableToken(token));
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
            boolean isAdmin = token == null ? name.equals(Principal.ROOT.name()) : token.role() == Role.ADMIN;
            String message = "This admin token is used by " + Names.list(uses) + ".";
            if (isAdmin && token != null && !token.branches().isEmpty()) {
                result.find(name, message,
                        "Its reserved branches cannot be shared with a new token, so reduce its role. First list the"
                                + " topics it subscribes to, and give other tokens to any workers and administrators that use it.",
                        SettingsEdits.restrictToService(token));
            } else if (isAdmin) {
                result.find(name, message,
                        "Create a service token, deploy the settings, then give the service the token in TOKEN_FILE."
                                + " Add its topics and flow rules, if any; see docs/operations/access.md.",
                        SettingsEdits.addServiceToken(name));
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
