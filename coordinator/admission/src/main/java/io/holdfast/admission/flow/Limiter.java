package io.holdfast.admission.flow;

import io.holdfast.admission.settings.FlowRule;

/**
 * The state of a rule for one tenant, or for all together. The rule is a parameter, so the state survives a change of its values. Checking
 * and charging are separate steps, because a begin is charged only if every rule admits it. Not thread-safe, except for {@link #release}.
 */
sealed interface Limiter permits RateLimiter, UnfinishedLimiter {

    /** The delay to report if it is unknown when capacity becomes available. */
    long UNKNOWN_DELAY_NANOS = 1_000_000_000L;

    /** Returns the time until the next begin may start; 0 for now. */
    long delayNanos(FlowRule rule, long nowNanos);

    /** Returns whether an after-commit listener may still exceed a rule whose count is positive. */
    boolean mayOverdraw(FlowRule rule, long nowNanos);

    void charge(FlowRule rule, long nowNanos);

    /** Returns the current value of the quantity that the rule's count limits. */
    long usage(long nowNanos);

    /** Reports that the engine has replied to a begin that was charged. */
    default void release() {
    }
}
