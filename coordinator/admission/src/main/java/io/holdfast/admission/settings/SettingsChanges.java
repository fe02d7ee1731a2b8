package io.holdfast.admission.settings;

import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes a change for the audit log, by names only. */
final class SettingsChanges {

    private SettingsChanges() {
    }

    static String between(Settings before, Settings after) {
        Map<String, Object> old = parts(before);
        Map<String, Object> fresh = parts(after);
        Stream<String> removed = old.keySet().stream().filter(name -> !fresh.containsKey(name))
                .map(name -> "removed " + name);
        Stream<String> others = fresh.keySet().stream().filter(name -> !Objects.equals(old.get(name), fresh.get(name)))
                .map(name -> (old.containsKey(name) ? "changed " : "added ") + name);
        return Stream.concat(removed, others).collect(Collectors.joining(", "));
    }

    private static Map<String, Object> parts(Settings settings) {
        Map<String, Object> parts = new TreeMap<>();
        settings.tenants().forEach(tenant -> parts.put("tenant " + tenant, tenant));
        settings.tokens().forEach((name, token) -> parts.put("token " + name, token));
        settings.flowRules().forEach(rule -> parts.put("rule " + rule.name(), rule));
        settings.participantLimits().forEach((target, limit) -> parts.put("participant " + target, limit));
        if (!settings.schedule().isEmpty()) {
            parts.put("schedule", settings.schedule());
        }
        if (settings.jwt() != null) {
            parts.put("jwt", settings.jwt());
        }
        return parts;
    }
}
