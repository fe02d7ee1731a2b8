package io.holdfast.admission.settings;

import io.holdfast.config.YamlField;
import java.util.ArrayList;
import java.util.List;

/** Collects a document's warnings, and decides whether an unknown field is a typing error or belongs to a newer release. */
final class Diagnostics {

    private final boolean isNewerVersion;
    private final List<String> warnings = new ArrayList<>();

    Diagnostics(boolean isNewerVersion) {
        this.isNewerVersion = isNewerVersion;
    }

    /** Returns false if a field of a newer version was skipped. */
    boolean checkFields(YamlField map, String... allowed) {
        if (!isNewerVersion) {
            map.withKeys(allowed);
            return true;
        }
        List<YamlField> unknown = map.unknownKeys(List.of(allowed));
        unknown.forEach(key -> warn(key, "skipped, because this release does not know the field"));
        return unknown.isEmpty();
    }

    void warn(YamlField field, String problem) {
        warnings.add(field.describe(problem));
    }

    List<String> warnings() {
        return List.copyOf(warnings);
    }
}
