package io.holdfast.router.rules;

import java.util.List;

/**
 * One rule of a document. It is for some merchants, for some domains, or for all requests that have no such rule.
 *
 * @param merchants the merchants that it is for; empty for none
 * @param domains   the domains that it is for; empty for none
 */
public record Rule(List<String> merchants, List<String> domains, Share share) {

    public Rule {
        merchants = List.copyOf(merchants);
        domains = List.copyOf(domains);
    }

    /** Whether it is for all. */
    public boolean isForAll() {
        return merchants.isEmpty() && domains.isEmpty();
    }
}
