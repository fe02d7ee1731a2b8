package io.holdfast.agent.machine;

import io.holdfast.agent.value.Equivalence;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Copies of the variables of a run. The engine shares their objects with the application, so a compensation could otherwise read another value than its
 * state. One step uses it at a time.
 */
final class Snapshots {
    private final Map<Object, Object> copies = new IdentityHashMap<>();

    /** Copies each new value, and replaces each modified one by its copy. Returns the names of the latter. */
    List<String> restore(Map<String, Object> variables, LogFormat log) {
        List<String> modified = new ArrayList<>();
        new TreeMap<>(variables).forEach((name, value) -> {
            if (value == null || value instanceof String || value instanceof Boolean) {
                return;
            }
            Object copy = copies.get(value);
            if (copy == null) {
                if (log.preservesVariable(name, value)) {
                    copies.put(value, log.copyVariable(value));
                }
            } else if (!Equivalence.EXACT.holds(value, copy)) {
                variables.put(name, copy);
                modified.add(name);
            }
        });
        return modified;
    }
}
