package io.holdfast.router.internal.etcd;

import io.holdfast.router.rules.Rules;
import io.holdfast.router.rules.RulesException;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * A validated value of the rules key.
 *
 * @param document    the text to store
 * @param fingerprint identifies the content, regardless of formatting and comments; empty if it is invalid
 * @param problem     empty if it is valid
 */
public record EtcdValue(String document, String fingerprint, boolean isFullRollback, String problem) {

    private static final int FINGERPRINT_BYTES = 8;

    /** @param text null for an absent key, which stands for the empty rules */
    public static EtcdValue of(@Nullable String text) {
        try {
            String document = text == null ? "{}" : Rules.validate(text);
            Rules rules = Rules.parse(document);
            String canonical = new Rules(rules.version(), rules.rules(), rules.fallback(), rules.shadow()).toJson();
            return new EtcdValue(document, HexFormat.of().formatHex(Rules.sha256(canonical), 0, FINGERPRINT_BYTES),
                    rules.upstreams().isEmpty(), "");
        } catch (RulesException e) {
            return new EtcdValue("", "", false, "the rules in etcd are invalid: " + e.getMessage());
        }
    }

    public boolean isValid() {
        return problem.isEmpty();
    }
}
