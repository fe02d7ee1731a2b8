package io.holdfast.agent.machine;

import io.holdfast.agent.hook.Members;
import java.util.Comparator;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The order in which a definition runs its states. The log orders them by their start times, although a clock can go back or differ between
 * processes, and equal times by ids, which are random unless the states were registered. Immutable.
 */
final class StateOrder {

    static final StateOrder UNKNOWN = new StateOrder();

    /** A state outside a cycle has more successors, direct or not, than any of them. */
    private final Map<String, Integer> successorCounts = new HashMap<>();

    private StateOrder() {
    }

    StateOrder(MachineDefinition definition) {
        for (MachineState state : definition.states().values()) {
            Set<String> successors = definition.after(state);
            if (!successors.contains(state.name())) {
                successorCounts.put(state.name(), successors.size());
            }
        }
    }

    /** Sorts the states of a loaded instance. Returns false if the definition does not determine their order. */
    boolean restore(List<?> states) {
        if (isOnePass(states)) {
            Map<Object, Integer> retries = countRetries(states);
            states.sort(Comparator.comparingInt(this::positionOf).thenComparing(state -> retries.get(idOf(state))));
            return true;
        }
        if (states.stream().allMatch(EngineSettings::isRegistered)) {
            return true;
        }
        for (int i = 1; i < states.size(); i++) {
            Object earlier = states.get(i - 1);
            Object later = states.get(i);
            if (startOf(earlier) == startOf(later) && (isUnordered(earlier) || isUnordered(later))) {
                return false;
            }
        }
        states.sort(Comparator.<Object>comparingLong(StateOrder::startOf).thenComparingInt(this::positionOf));
        return true;
    }

    /** Whether only retries and compensations repeat a name, as in any supported definition. */
    private boolean isOnePass(List<?> states) {
        Set<String> names = new HashSet<>();
        return states.stream().noneMatch(this::isUnordered) && states.stream()
                .filter(state -> !isCompensation(state) && retriedIdOf(state).isEmpty())
                .allMatch(state -> names.add(nameOf(state)));
    }

    /** The number of each attempt, by its id. */
    private static Map<Object, Integer> countRetries(List<?> states) {
        Map<Object, String> retried = new HashMap<>();
        states.forEach(state -> retried.put(idOf(state), retriedIdOf(state)));
        Map<Object, Integer> counts = new HashMap<>();
        for (Object id : retried.keySet()) {
            // An engine that overwrites its attempts can name a state as its own predecessor.
            Set<Object> chain = new HashSet<>();
            for (Object attempt = id; retried.containsKey(attempt) && chain.add(attempt);) {
                attempt = retried.get(attempt);
            }
            counts.put(id, chain.size());
        }
        return counts;
    }

    private boolean isUnordered(Object state) {
        return !isCompensation(state) && !successorCounts.containsKey(nameOf(state));
    }

    private int positionOf(Object state) {
        return isCompensation(state) ? 1 : -successorCounts.getOrDefault(nameOf(state), 0);
    }

    private static long startOf(Object state) {
        return ((Date) Members.get(state, "getGmtStarted")).getTime();
    }

    private static Object idOf(Object state) {
        return Members.get(state, "getId");
    }

    /** Empty for a first attempt. */
    private static String retriedIdOf(Object state) {
        return Objects.toString(Members.call(state, "getStateIdRetriedFor"), "");
    }

    private static String nameOf(Object state) {
        return (String) Members.get(state, "getName");
    }

    private static boolean isCompensation(Object state) {
        return (Boolean) Members.get(state, "isForCompensation");
    }
}
