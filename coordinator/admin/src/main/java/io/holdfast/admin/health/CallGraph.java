package io.holdfast.admin.health;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The calls between services. */
final class CallGraph {

    private final Map<String, Set<String>> callees = new TreeMap<>();

    void add(String caller, String callee) {
        callees.computeIfAbsent(caller, _ -> new TreeSet<>()).add(callee);
    }

    /** Returns cycles until every service that is part of one has been named. Each ends with its first service. */
    List<List<String>> cycles() {
        List<List<String>> cycles = new ArrayList<>();
        Set<String> named = new HashSet<>();
        for (String start : callees.keySet()) {
            List<String> cycle = named.contains(start) ? List.of() : shortestCycle(start);
            if (named.addAll(cycle)) {
                cycles.add(cycle);
            }
        }
        return cycles;
    }

    private List<String> shortestCycle(String start) {
        Map<String, String> callerOf = new HashMap<>();
        Deque<String> queue = new ArrayDeque<>(List.of(start));
        while (!queue.isEmpty()) {
            String caller = queue.remove();
            for (String callee : callees.getOrDefault(caller, Set.of())) {
                if (callee.equals(start)) {
                    List<String> path = new ArrayList<>(List.of(start));
                    for (String step = caller; step != null; step = callerOf.get(step)) {
                        path.add(step);
                    }
                    return path.reversed();
                }
                if (callerOf.putIfAbsent(callee, caller) == null) {
                    queue.add(callee);
                }
            }
        }
        return List.of();
    }
}
