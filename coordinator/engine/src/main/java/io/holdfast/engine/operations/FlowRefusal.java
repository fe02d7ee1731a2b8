package io.holdfast.engine.operations;

/**
 * Identifies the flow rule that refused a begin.
 *
 * @param retryAfterMillis the time until the rule is expected to admit another begin; at least 1
 */
public record FlowRefusal(String rule, long retryAfterMillis) {}
