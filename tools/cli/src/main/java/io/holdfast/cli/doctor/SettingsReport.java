package io.holdfast.cli.doctor;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.admission.settings.Settings;
import io.holdfast.admission.settings.SettingsDocument;
import io.holdfast.cli.client.Json;
import io.holdfast.runtime.process.ShellText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The output of {@code doctor --settings}. Findings fail the command; warnings do not. */
final class SettingsReport {

    private final List<String> findings = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final Map<String, Boolean> nodes = new TreeMap<>();
    private @Nullable SettingsDocument document;

    void describe(SettingsDocument valid) {
        document = valid;
        warnings.addAll(valid.warnings());
    }

    void refuse(String why) {
        document = null;
        find(why);
    }

    void find(String finding) {
        findings.add(finding);
    }

    void warn(String warning) {
        warnings.add(warning);
    }

    void node(String name, boolean hasDocument) {
        nodes.put(name, hasDocument);
    }

    boolean hasFindings() {
        return !findings.isEmpty();
    }

    JsonNode json() {
        ObjectNode json = Json.object().put("valid", document != null).put("sha256",
                document == null ? null : document.sha256());
        findings.forEach(json.putArray("findings")::add);
        warnings.forEach(json.putArray("warnings")::add);
        nodes.forEach(json.putObject("nodes")::put);
        return json;
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add(document == null ? "The document is invalid." : summary(document.settings()));
        nodes.forEach(
                (name, has) -> lines.add(name + (has ? " has this document" : " does not have this document yet")));
        warnings.forEach(warning -> lines.add("warning: " + warning));
        findings.forEach(finding -> lines.add("finding: " + finding));
        return lines.stream().map(ShellText::oneLine).toList();
    }

    private static String summary(Settings settings) {
        return "The document is valid. Tenants: " + settings.tenants().size() + ", tokens: " + settings.tokens().size()
                + ", flow rules: "
                + settings.flowRules().size() + ", participant limits: " + settings.participantLimits().size()
                + ", schedule entries: "
                + settings.schedule().size() + ".";
    }
}
