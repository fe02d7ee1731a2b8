package io.holdfast.admission.settings;

import io.holdfast.api.internal.BranchAddress;
import io.holdfast.api.internal.TenantNames;
import io.holdfast.config.ConfigException;
import io.holdfast.config.YamlText;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.DumperOptions.FlowStyle;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.SequenceNode;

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
        YamlText yaml = YamlText.of(name, text);
        Node node = yaml.root();
        if (node == null) {
            throw new ConfigException(name + " line 1: the document is empty; it must end with \"version: 1\"");
        }
        if (node instanceof SequenceNode list && list.getFlowStyle() == FlowStyle.FLOW) {
            return ofSentinel(new Field(yaml, "", node), text, hasToken);
        }
        Field root = new Field(yaml, "", node);
        int version = version(root);
        Diagnostics diagnostics = new Diagnostics(version > VERSION);
        diagnostics.checkFields(root, "tenants", "tokens", "jwt", "flow-rules", "participants", "schedule", "version");
        for (String section : List.of("tokens", "jwt")) {
            if (!hasToken && !root.entriesAt(section).isEmpty()) {
                throw root.required(section).error("requires token or tokenFile in the server's configuration");
            }
        }
        Set<String> tenants = tenants(root, diagnostics);
        Map<String, NamedToken> tokens = new TokenSection(tenants, diagnostics).read(root.entriesAt("tokens"));
        List<FlowRule> rules = new FlowRuleSection(tenants, resource -> !hasToken || tokens.containsKey(resource),
                diagnostics)
                .read(root.listAt("flow-rules"));
        Settings settings = new Settings(tenants, tokens, rules, participantLimits(root, diagnostics),
                root.listAt("schedule").stream().map(entry -> ScheduleSection.read(entry, diagnostics)).toList(),
                root.optional("jwt").flatMap(jwt -> JwtSection.read(jwt, !tenants.isEmpty(), diagnostics))
                        .orElse(null));
        return new SettingsDocument(settings, version, Fingerprints.ofDocument(text), diagnostics.warnings());
    }

    /** Sentinel's rule file is a JSON array, whose closing bracket proves that it is complete. */
    private static SettingsDocument ofSentinel(Field array, String text, boolean hasToken) {
        Diagnostics diagnostics = new Diagnostics(false);
        List<FlowRule> rules = new FlowRuleSection(Set.of(), resource -> !hasToken, diagnostics).read(array.list());
        return new SettingsDocument(new Settings(Set.of(), Map.of(), rules, Map.of(), List.of(), null), VERSION,
                Fingerprints.ofDocument(text), diagnostics.warnings());
    }

    private static int version(Field root) {
        Field version = root.optional("version").orElseThrow(
                () -> root.error(
                        "version is missing, so the document may be incomplete; it must end with \"version: 1\""));
        // In JSON, the closing brace proves that the document is complete.
        boolean hasBraces = root.node() instanceof MappingNode map && map.getFlowStyle() == FlowStyle.FLOW;
        if (!hasBraces && !List.copyOf(root.entries().keySet()).getLast().equals("version")) {
            throw version.error("must be the last field, so that a partly written document is detected");
        }
        return version.integer(1, Integer.MAX_VALUE);
    }

    private static Set<String> tenants(Field root, Diagnostics diagnostics) {
        Map<String, String> byLowerCase = new HashMap<>();
        for (Field field : root.listAt("tenants")) {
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

    private static Map<String, Integer> participantLimits(Field root, Diagnostics diagnostics) {
        Map<String, Integer> limits = new HashMap<>();
        for (Field.Entry entry : root.entriesAt("participants")) {
            diagnostics.checkFields(entry.value(), "maxConcurrentCalls");
            if (limits.put(participant(entry.key()),
                    entry.value().required("maxConcurrentCalls").integer(1, MAX_CONCURRENT_CALLS)) != null) {
                throw entry.key().error("is set twice; host names are not case-sensitive");
            }
        }
        return limits;
    }

    private static String participant(Field key) {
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
