package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Seata;
import java.sql.Connection;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;

/** The tables in which the local transaction on a driver's connection has locked a row. Thread-safe. */
final class HeldLocks {

    /** Each entry includes the xid, because an XA branch does not end through its connection. */
    private static final Map<Connection, Set<List<String>>> HELD = Collections.synchronizedMap(new WeakHashMap<>());

    private HeldLocks() {
    }

    static void add(Connection connection, String table) {
        List<String> entry = entryOf(table);
        Set<List<String>> held = HELD.computeIfAbsent(connection, key -> ConcurrentHashMap.newKeySet());
        held.removeIf(earlier -> !earlier.get(0).equals(entry.get(0)));
        held.add(entry);
    }

    static boolean include(Connection connection, String table) {
        return HELD.getOrDefault(connection, Collections.emptySet()).contains(entryOf(table));
    }

    static void release(Connection connection) {
        HELD.remove(connection);
    }

    private static List<String> entryOf(String table) {
        return Arrays.asList(String.valueOf(Seata.xid()), table);
    }
}
