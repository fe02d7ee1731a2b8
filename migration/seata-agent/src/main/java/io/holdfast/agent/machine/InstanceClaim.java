package io.holdfast.agent.machine;

import io.holdfast.agent.hook.Members;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.util.Date;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * Lets only one run of an instance begin states. The engine claims an instance by replacing its {@code gmt_updated} with the current time, but
 * compares that value only at the end of a run. A state is therefore stored only under a lock on the unchanged row, and a recovery reads the
 * states again after its claim. Either the earlier run is refused, or the recovery finds its state.
 */
final class InstanceClaim {

    private static final long MAX_WAIT_MILLIS = 2_000;

    private InstanceClaim() {
    }

    /** A claim excludes others only if the value changes. It need not wait for a clock that is further ahead, because the values then differ anyway. */
    static void awaitDistinctTime(Instance instance) {
        long distinctMillis = LogClock.latestMeaningOf(timeOf(instance)).getTime() + 1;
        for (long remaining; (remaining = distinctMillis - System.currentTimeMillis()) > 0
                && remaining <= MAX_WAIT_MILLIS;) {
            LockSupport.parkUntil(distinctMillis);
        }
    }

    /** For the local transaction that inserts a state. It delays any claim until that has ended. */
    static void hold(Instance instance, Connection connection, String table) throws SQLException {
        try (PreparedStatement lock = connection
                .prepareStatement("select id from " + table + " where id = ? and gmt_updated = ? for update")) {
            lock.setString(1, instance.id());
            lock.setTimestamp(2, new Timestamp(timeOf(instance).getTime()));
            try (ResultSet row = lock.executeQuery()) {
                instance.review().require(row.next(), "its next state was not begun, because the row of "
                        + instance.id() + " has changed. Reload it for the outcome of its recovery");
            }
        }
    }

    /** Runs after the commit of the claim, because a snapshot of that transaction could predate its lock. */
    static void requireKnownStates(Instance instance, Object store) {
        Set<Object> known = idsOf(instance.states());
        List<?> stored = (List<?>) Members.call(store, "queryStateInstanceListByMachineInstanceId", instance.id());
        instance.review().require(stored == null || known.containsAll(idsOf(stored)), instance.id()
                + " has begun another state since it was loaded. Recover it again once its timeouts have passed");
    }

    private static Set<Object> idsOf(List<?> states) {
        return states.stream().map(state -> Members.get(state, "getId")).collect(Collectors.toSet());
    }

    private static Date timeOf(Instance instance) {
        return (Date) Members.get(instance.target, "getGmtUpdated");
    }
}
