package io.holdfast.router.rules;

import org.jspecify.annotations.Nullable;

/**
 * Where a request goes, and why.
 *
 * @param upstream the name; null for the one that the code names first
 * @param match    what the rule was for, for example {@code merchant m_1001}; empty if there is no rule
 * @param share    of the rule; null if there is no rule
 * @param bucket   of the key, from 0 to 9999: it goes to the upstream of the rule if the weight is larger
 */
public record Choice(@Nullable String upstream, String match, @Nullable Share share, int bucket) {

    /** One sentence for people. */
    public String why() {
        Share rule = share;
        if (rule == null) {
            return "no rule matches";
        }
        return "the rule for " + match + " sends " + rule.percent() + " % to " + rule.upstream()
                + ", and this key is at "
                + Share.percent(bucket) + " %";
    }
}
