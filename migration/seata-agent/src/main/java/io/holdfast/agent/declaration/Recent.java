package io.holdfast.agent.declaration;

import java.util.LinkedHashMap;
import java.util.Map;

/** A set that forgets its oldest names. Thread-safe. */
final class Recent {

    private static final int CAPACITY = 20_000;

    private final Map<String, Boolean> names = new LinkedHashMap<String, Boolean>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Boolean> eldest) {
            return size() > CAPACITY;
        }
    };

    /** Returns whether it is new. */
    synchronized boolean add(String name) {
        return names.put(name, true) == null;
    }

    synchronized boolean contains(String name) {
        return names.containsKey(name);
    }
}
