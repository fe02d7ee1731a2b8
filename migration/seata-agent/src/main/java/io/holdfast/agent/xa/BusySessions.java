package io.holdfast.agent.xa;

import java.sql.Connection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The sessions whose physical connection has a branch, so at most one for each connection. Thread-safe. */
final class BusySessions {

    private static final Map<Connection, Session> SESSIONS = new ConcurrentHashMap<>();

    private BusySessions() {
    }

    /** Returns false if another session uses its physical connection. */
    static boolean add(Session session) {
        return SESSIONS.putIfAbsent(session.lease.physical, session) == null;
    }

    static void remove(Session session) {
        SESSIONS.remove(session.lease.physical, session);
    }

    static boolean isEmpty() {
        return SESSIONS.isEmpty();
    }

    static @Nullable Session on(Connection physical) {
        return SESSIONS.get(physical);
    }

    static List<Session> of(String xid) {
        return SESSIONS.values().stream().filter(session -> session.xid.equals(xid)).collect(Collectors.toList());
    }
}
