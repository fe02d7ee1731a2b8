package io.holdfast.agent.xa;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The sessions whose connection has a branch, or is registering one. The pools bound their number. Thread-safe. */
final class BusySessions {

    private static final class Occupant {

        final String xid;
        /** Null during the registration. */
        final @Nullable Long branchId;

        Occupant(String xid, @Nullable Long branchId) {
            this.xid = xid;
            this.branchId = branchId;
        }
    }

    private static final Map<Session, Occupant> OCCUPANTS = new ConcurrentHashMap<>();

    private BusySessions() {
    }

    static void add(Session session, String xid) {
        OCCUPANTS.put(session, new Occupant(xid, null));
    }

    static void identify(Session session, Registration registration) {
        OCCUPANTS.put(session, new Occupant(registration.xid, registration.branchId));
    }

    static void remove(Session session) {
        OCCUPANTS.remove(session);
    }

    static List<Session> of(String xid) {
        return select(occupant -> occupant.xid.equals(xid));
    }

    /** Omits the other branches of the xid, whose sessions can be waiting for the locks of this one. */
    static List<Session> thatMayHave(String xid, long branchId) {
        return select(
                occupant -> occupant.xid.equals(xid) && (occupant.branchId == null || occupant.branchId == branchId));
    }

    private static List<Session> select(Predicate<Occupant> filter) {
        return OCCUPANTS.entrySet().stream().filter(entry -> filter.test(entry.getValue())).map(Map.Entry::getKey)
                .collect(Collectors.toList());
    }
}
