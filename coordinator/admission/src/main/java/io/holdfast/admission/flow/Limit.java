package io.holdfast.admission.flow;

import io.holdfast.admission.settings.FlowRule;
import java.util.concurrent.TimeUnit;

/** A rule with the state that it has for a particular tenant. */
record Limit(FlowRule rule, Limiter limiter, RuleMeters meters) {

    long maxDelayNanos() {
        return rule.grade() == FlowRule.Grade.QPS && rule.controlBehavior().queues() && rule.count() > 0
                ? TimeUnit.MILLISECONDS.toNanos(rule.maxQueueingTimeMs())
                : 0;
    }
}
