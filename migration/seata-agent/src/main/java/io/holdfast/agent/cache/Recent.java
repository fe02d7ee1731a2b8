package io.holdfast.agent.cache;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A map that forgets its oldest keys. Thread-safe. */
public final class Recent<V> {

    static final int CAPACITY = 20_000;

    private final Map<String, V> values = new LinkedHashMap<String, V>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, V> eldest) {
            return size() > CAPACITY;
        }
    };

    /** Returns false, and keeps the earlier value, if the key is known. */
    public synchronized boolean add(String key, V value) {
        return values.putIfAbsent(key, value) == null;
    }

    public synchronized @Nullable V get(String key) {
        return values.get(key);
    }
}
