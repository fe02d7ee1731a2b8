package io.holdfast.agent.machine;

import io.holdfast.agent.hook.Members;
import java.util.Date;
import java.util.concurrent.locks.LockSupport;

/** The engine claims an instance by replacing its {@code gmt_updated} with the current time. That excludes other callers only if the value changes. */
final class InstanceClaim {

    private static final long MAX_WAIT_MILLIS = 2_000;

    private InstanceClaim() {
    }

    /** It need not wait for a clock that is further ahead, because the values then differ anyway. */
    static void awaitDistinctTime(Instance instance) {
        long distinctMillis = LogClock.latestMeaningOf((Date) Members.get(instance.target, "getGmtUpdated")).getTime()
                + 1;
        for (long remaining; (remaining = distinctMillis - System.currentTimeMillis()) > 0
                && remaining <= MAX_WAIT_MILLIS;) {
            LockSupport.parkUntil(distinctMillis);
        }
    }
}
