package io.holdfast.router.rules;

import org.jspecify.annotations.Nullable;

/**
 * The result of applying the rules to a request.
 *
 * @param upstream the selected upstream; null for the router's first upstream
 * @param match the condition that matched, such as {@code merchant m_1001}; empty if no rule matched
 * @param share the upstream and weight of the matching rule; null if no rule matched
 * @param bucket the bucket of the key, 0 to 9,999; the rule's upstream is selected if it is less than the weight
 */
public record Choice(@Nullable String upstream, String match, @Nullable Share share, int bucket) {

    /** Returns a human-readable explanation. */
    public String why() {
        Share rule = share;
        if (rule == null) {
            return "no rule matches";
        }
        return "the rule for " + match + " sends " + rule.percent() + "% to " + rule.upstream()
                + ", and this key hashes to "
                + Share.percent(bucket) + "%";
    }
}
