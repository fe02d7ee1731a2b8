package io.holdfast.admission.settings;

import io.holdfast.api.internal.BranchAddress;
import io.holdfast.api.internal.TenantNames;
import io.holdfast.config.ConfigException;
import io.holdfast.config.YamlField;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a settings document, and refuses it as a whole if any part is invalid. */
public final class SettingsParser {

    /** Raise it in a release that adds a field. */
    private static final int VERSION = 1;
    /** Each tenant has its own time series. */
    private static final int MAX_TENANTS = 10_000;
    /** Far more than a node can have in flight. */
    private static final int MAX_CONCURRENT_CALLS = 1_000_000;
    private static final int MAX_PORT = 65_535;
    private static final Pattern HOST = Pattern.compile("([\\w.-]+|\\[[\\p{XDigit}:.]+])(:[1-9]\\d{0,4})?");
    private static final Pattern DISCOVERY_TARGET = Pattern.compile("service:[!-~]+");

    private SettingsParser() {
    }

    /**
     * Parses a document for a server that has an administrator token.
     *
     * @param name identifies the document in messages
     * @throws ConfigException if it is invalid; the message names the line and the field
     */
    public static SettingsDocument parse(String name, String text) {
        return parse(name, text, true);
    }

    /** @param hasToken whether the server authenticates its callers; otherwise {@code tokens} and {@code jwt} are refused */
    public static SettingsDocument parse(String name, String text, boolean hasToken) {
        YamlField root = YamlField.parse(name, text);
        if (root.isEmpty()) {
            throw new ConfigException(name + " line 1: the document is empty; it must end with \"version: 1\"");
        }
        if (root.isList() && root.isEnclosed()) {
            return ofSentinel(root, text, hasToken);
        }
        int version = version(root);
        Diagnostics diagnostics = new Diagnostics(version > VERSION);
        diagnostics.checkFields(root, "tenants", "tokens", "jwt", "flow-rules", "participants", "schedule", "version");
        for (String section : List.of("tokens", "jwt")) {
            if (!hasToken && !root.at(section).entries().isEmpty()) {
                throw root.required(section).error("requires token or tokenFile in the server's configuration");
            }
        }
        Set<String> tenants = tenants(root, diagnostics);
        Map<String, NamedToken> tokens = new TokenSection(tenants, diagnostics)
                .read(root.at("tokens").entries().values());
        List<FlowRule> rules = new FlowRuleSection(tenants, resource -> !hasToken || tokens.containsKey(resource),
                diagnostics)
                .read(root.at("flow-rules").list());
        Settings settings = new Settings(tenants, tokens, rules, participantLimits(root, diagnostics),
                root.at("schedule").list().stream().map(entry -> ScheduleSection.read(entry, diagnostics)).toList(),
                root.optional("jwt").flatMap(jwt -> JwtSection.read(jwt, !tenants.isEmpty(), diagnostics))
                        .orElse(null));
        return new SettingsDocument(settings, version, Fingerprints.ofDocument(text), diagnostics.warnings());
    }

    /** Sentinel's rule file is a JSON array, whose closing bracket proves that it is complete. */
    private static SettingsDocument ofSentinel(YamlField array, String text, boolean hasToken) {
        Diagnostics diagnostics = new Diagnostics(false);
        List<FlowRule> rules = new FlowRuleSection(Set.of(), resource -> !hasToken, diagnostics).read(array.list());
        return new SettingsDocument(new Settings(Set.of(), Map.of(), rules, Map.of(), List.of(), null), VERSION,
                Fingerprints.ofDocument(text), diagnostics.warnings());
    }

    private static int version(YamlField root) {
        YamlField version = root.optional("version").orElseThrow(
                () -> root.error(
                        "version is missing, so the document may be incomplete; it must end with \"version: 1\""));
        // In JSON, the closing brace proves that the document is complete.
        if (!root.isEnclosed() && !List.copyOf(root.entries().keySet()).getLast().equals("version")) {
            throw version.error("must be the last field, so that a partly written document is detected");
        }
        return version.integer(1, Integer.MAX_VALUE);
    }

    private static Set<String> tenants(YamlField root, Diagnostics diagnostics) {
        Map<String, String> byLowerCase = new HashMap<>();
        for (YamlField field : root.at("tenants").list()) {
            String name = field.name(TenantNames::isValid, TenantNames.ALLOWED);
            if (name.matches("\\d+(\\.\\d+){3}")) {
                throw field.error(name + " is an IP address, with which the xids of Seata start; choose another name");
            }
            String other = byLowerCase.put(name.toLowerCase(Locale.ROOT), name);
            if (other != null) {
                throw field.error(name + " is already declared as " + other + "; names must differ in more than case");
            }
            if (byLowerCase.size() > MAX_TENANTS) {
                throw field.error("too many tenants; allowed: at most " + MAX_TENANTS);
            }
            if (name.equals(FlowRule.DEFAULT_APP) || name.equals(FlowRule.OTHER_APP)) {
                diagnostics.warn(field,
                        "no flow rule can select this tenant, because " + name + " is a keyword of limitApp");
            }
        }
        return Set.copyOf(byLowerCase.values());
    }

    private static Map<String, Integer> participantLimits(YamlField root, Diagnostics diagnostics) {
        Map<String, Integer> limits = new HashMap<>();
        for (YamlField.Entry entry : root.at("participants").entries().values()) {
            diagnostics.checkFields(entry.value(), "maxConcurrentCalls");
            if (limits.put(participant(entry.key()),
                    entry.value().required("maxConcurrentCalls").integer(1, MAX_CONCURRENT_CALLS)) != null) {
                throw entry.key().error("is set twice; host names are not case-sensitive");
            }
        }
        return limits;
    }

    private static String participant(YamlField key) {
        String text = key.text();
        Matcher host = HOST.matcher(text);
        if (host.matches() && (host.group(2) == null || Integer.parseInt(host.group(2).substring(1)) <= MAX_PORT)
                || DISCOVERY_TARGET.matcher(text).matches()) {
            return text.toLowerCase(Locale.ROOT);
        }
        BranchAddress branch = BranchAddress.tryParse(text);
        if (branch != null && text.equals("branch:" + branch.name())) {
            return text;
        }
        throw key.invalid("HOST[:PORT], branch:NAME or service:NAME[@GROUP]");
    }
}
