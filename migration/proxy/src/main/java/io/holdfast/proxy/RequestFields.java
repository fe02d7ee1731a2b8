package io.holdfast.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.migration.json.JsonCodec;
import java.io.IOException;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;

/** Reads a body of the routing API. Unrelated fields are ignored, but a variant or misspelling of an expected one is not. */
final class RequestFields {

    private static final Map<String, String> ALIASES = Map.of("merchantid", "merchant", "tookms", "tookmillis");
    /** Shorter names are one edit away from too many unrelated words. */
    private static final int MIN_CHECKED_CHARS = 6;

    private final JsonNode body;

    RequestFields(String text) throws IOException {
        body = JsonCodec.readObject(text);
    }

    /** Returns whether the field is given under exactly this name. */
    boolean has(String name) throws IOException {
        return !JsonCodec.text(body.path(name)).isBlank();
    }

    /**
     * Returns a field as text; empty if it is absent. Names match regardless of case, underscores and hyphens.
     *
     * @throws IllegalArgumentException if the field is misspelled, or given twice with different values
     */
    String text(String name) throws IOException {
        String wanted = normalized(name);
        String value = JsonCodec.text(body.path(name));
        String similar = null;
        for (Map.Entry<String, JsonNode> field : body.properties()) {
            String given = normalized(field.getKey());
            if (ALIASES.getOrDefault(given, given).equals(wanted)) {
                String text = JsonCodec.text(field.getValue());
                if (value.isBlank()) {
                    value = text;
                } else if (!text.isBlank() && !text.equals(value)) {
                    throw new IllegalArgumentException(field.getKey() + " is another name for " + name
                            + ", and their values differ; allowed: one of them");
                }
            } else if (wanted.length() >= MIN_CHECKED_CHARS
                    && (isSimilar(given, wanted) || isSimilar(given, wanted + "id"))) {
                similar = field.getKey();
            }
        }
        if (value.isEmpty() && similar != null) {
            throw new IllegalArgumentException("unknown field " + similar + "; allowed: " + name);
        }
        return value;
    }

    private static String normalized(String name) {
        return name.toLowerCase(Locale.ROOT).replace("_", "").replace("-", "");
    }

    /** Returns whether two names differ by at most one inserted, deleted or replaced character, or by one transposition. */
    private static boolean isSimilar(String one, String other) {
        int at = Arrays.mismatch(one.toCharArray(), other.toCharArray());
        if (at < 0 || at == one.length() || at == other.length()) {
            return Math.abs(one.length() - other.length()) <= 1;
        }
        String rest = one.substring(at + 1);
        String otherRest = other.substring(at + 1);
        return rest.equals(otherRest) || rest.equals(other.substring(at)) || otherRest.equals(one.substring(at))
                || (!rest.isEmpty()
                        && other.substring(at).equals(rest.substring(0, 1) + one.charAt(at) + rest.substring(1)));
    }
}
