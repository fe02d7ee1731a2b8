package io.holdfast.router.rules;

import java.util.List;

/** A routing rule for a list of merchants or a list of domains. If both are empty, it is the catch-all rule. */
public record Rule(List<String> merchants, List<String> domains, Share share) {

    public Rule {
        merchants = List.copyOf(merchants);
        domains = List.copyOf(domains);
    }

    /** Returns whether this is the catch-all rule. */
    public boolean isForAll() {
        return merchants.isEmpty() && domains.isEmpty();
    }
}
