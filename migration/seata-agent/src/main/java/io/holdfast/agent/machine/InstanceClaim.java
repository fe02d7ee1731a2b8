package io.holdfast.agent.machine;

import io.holdfast.agent.hook.Members;
import java.util.Date;
import java.util.concurrent.locks.LockSupport;

/** The engine claims an instance by replacing its {@code gmt_updated} with the current time. That excludes other callers only if the value changes. */
final class InstanceClaim {

    private static final long SECOND_MILLIS = 1_000;

    private InstanceClaim() {
    }

    /** Waits up to two seconds. MySQL's driver drops the milliseconds on MariaDB, and another clock can be ahead. */
    static void awaitDistinctTime(Instance instance) {
        long storedMillis = ((Date) Members.get(instance.target, "getGmtUpdated")).getTime();
        long distinctMillis = storedMillis + (storedMillis % SECOND_MILLIS == 0 ? SECOND_MILLIS : 1);
        for (long remaining; (remaining = distinctMillis - System.currentTimeMillis()) > 0
                && remaining <= 2 * SECOND_MILLIS;) {
            LockSupport.parkUntil(distinctMillis);
        }
    }
}
