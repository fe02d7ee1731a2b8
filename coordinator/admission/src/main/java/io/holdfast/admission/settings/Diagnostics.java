package io.holdfast.admission.settings;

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
    boolean checkFields(Field map, String... allowed) {
        boolean areKnown = true;
        for (Field.Entry entry : map.entries().values()) {
            if (!List.of(allowed).contains(entry.key().text())) {
                if (!isNewerVersion) {
                    throw entry.key().error("unknown field; allowed: " + String.join(", ", allowed));
                }
                warn(entry.key(), "skipped, because this release does not know the field");
                areKnown = false;
            }
        }
        return areKnown;
    }

    void warn(Field field, String problem) {
        warnings.add(field.describe(problem));
    }

    List<String> warnings() {
        return List.copyOf(warnings);
    }
}
