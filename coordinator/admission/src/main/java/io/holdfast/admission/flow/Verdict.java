package io.holdfast.admission.flow;

import io.holdfast.admission.settings.FlowRule;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.engine.operations.FlowRefusal;
import java.math.BigDecimal;
import java.util.List;

/** The joint result of the rules that match a begin. */
sealed interface Verdict {

    /** The limits have been charged. With a positive delay, the begin also holds one of its tenant's places in the queue. */
    record Admitted(List<Limit> limits, String tenant, long delayNanos) implements Verdict {

        /** Reports that the engine has replied. */
        void release() {
            limits.forEach(limit -> limit.limiter().release());
        }
    }

    /** Nothing has been charged. */
    record Refused(Limit limit, long retryAfterNanos, boolean isQueueFull) implements Verdict {

        ApiProblem problem() {
            FlowRefusal refusal = new FlowRefusal(limit.rule().name(), Math.ceilDiv(retryAfterNanos, 1_000_000));
            return new ApiProblem(refusal, "flow rule " + refusal.rule() + " refused the transaction: " + reason()
                    + "; retry in " + refusal.retryAfterMillis() + " ms");
        }

        private String reason() {
            if (isQueueFull) {
                return "too many begins are already waiting";
            }
            FlowRule rule = limit.rule();
            return "the limit is " + BigDecimal.valueOf(rule.count()).stripTrailingZeros().toPlainString()
                    + switch (rule.grade()) {
                        case THREAD -> " unfinished transactions";
                        case QPS -> rule.controlBehavior().warmsUp() ? " per second after warm-up" : " per second";
                    };
        }
    }
}
