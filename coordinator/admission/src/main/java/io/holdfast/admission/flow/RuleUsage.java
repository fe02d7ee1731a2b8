package io.holdfast.admission.flow;

import io.holdfast.admission.settings.FlowRule;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How much of a flow rule is in use.
 *
 * @param scopes one for each limit that the rule maintains
 */
public record RuleUsage(FlowRule rule, Begins begins, List<Scope> scopes) {

    /** Totals of all scopes on this node. */
    public record Begins(long passed, long waited, long refused) {}

    /**
     * The usage of one limit.
     *
     * @param tenant null for all tenants together; empty for the transactions without one
     * @param used   unfinished transactions, or the begins of the last full second
     */
    public record Scope(@Nullable String tenant, long used) {}
}
