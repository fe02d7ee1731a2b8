package io.holdfast.agent.machine;

import io.holdfast.agent.hook.Members;
import java.util.Comparator;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The order in which a definition runs its states. The log orders equal start times by ids, which are random unless the states were registered.
 * Immutable.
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

    private boolean isUnordered(Object state) {
        return !isCompensation(state) && !successorCounts.containsKey(nameOf(state));
    }

    private int positionOf(Object state) {
        return isCompensation(state) ? 1 : -successorCounts.getOrDefault(nameOf(state), 0);
    }

    private static long startOf(Object state) {
        return ((Date) Members.get(state, "getGmtStarted")).getTime();
    }

    private static String nameOf(Object state) {
        return (String) Members.get(state, "getName");
    }

    private static boolean isCompensation(Object state) {
        return (Boolean) Members.get(state, "isForCompensation");
    }
}
