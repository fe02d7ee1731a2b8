package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Seata;
import java.sql.Connection;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The tables in which the local transaction on a driver's connection has locked a row. Thread-safe. */
final class HeldLocks {

    private enum Lock {
        HELD,
        /** The rows of the missing owner are unprotected, whichever others are locked. */
        MISSED
    }

    /** Each entry includes the xid, because an XA branch does not end through its connection. */
    private static final Map<Connection, Map<List<String>, Lock>> HELD = Collections
            .synchronizedMap(new WeakHashMap<>());

    private HeldLocks() {
    }

    /** @param isInsertion whether the row is new, and may thus be the one that was missing */
    static void add(Connection connection, String table, boolean isInsertion) {
        locksOn(connection).merge(entryOf(table), Lock.HELD, (earlier, held) -> isInsertion ? held : earlier);
    }

    static void noteMiss(Connection connection, String table) {
        locksOn(connection).put(entryOf(table), Lock.MISSED);
    }

    static boolean include(Connection connection, String table) {
        return lockOf(connection, table) == Lock.HELD;
    }

    static boolean haveMissed(Connection connection, String table) {
        return lockOf(connection, table) == Lock.MISSED;
    }

    private static @Nullable Lock lockOf(Connection connection, String table) {
        return HELD.getOrDefault(connection, Collections.emptyMap()).get(entryOf(table));
    }

    private static Map<List<String>, Lock> locksOn(Connection connection) {
        String xid = String.valueOf(Seata.xid());
        Map<List<String>, Lock> locks = HELD.computeIfAbsent(connection, key -> new ConcurrentHashMap<>());
        locks.keySet().removeIf(earlier -> !earlier.get(0).equals(xid));
        return locks;
    }

    static void release(Connection connection) {
        HELD.remove(connection);
    }

    private static List<String> entryOf(String table) {
        return Arrays.asList(String.valueOf(Seata.xid()), table);
    }
}
