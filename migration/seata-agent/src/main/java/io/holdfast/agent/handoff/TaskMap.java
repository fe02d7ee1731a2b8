package io.holdfast.agent.handoff;

import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Attaches values to tasks by identity, without keeping the tasks alive. Thread-safe. */
final class TaskMap<V> {

    private final Map<Key, V> values = new ConcurrentHashMap<>();
    private final ReferenceQueue<Object> collected = new ReferenceQueue<>();

    /** Never blocks, because the carriers of virtual threads call it. */
    @Nullable
    V get(@Nullable Object task) {
        return task == null || values.isEmpty() ? null : values.get(new Key(task, null));
    }

    /** Returns the value of the task, which keeps an earlier one. */
    V attach(Object task, V value) {
        removeCollected();
        V earlier = values.putIfAbsent(new Key(task, collected), value);
        return earlier == null ? value : earlier;
    }

    /** @param combine receives an earlier value and this one */
    void merge(Object task, V value, BiFunction<V, V, @Nullable V> combine) {
        removeCollected();
        values.merge(new Key(task, collected), value, combine);
    }

    private void removeCollected() {
        for (Object key = collected.poll(); key != null; key = collected.poll()) {
            values.remove(key);
        }
    }

    private static final class Key extends WeakReference<Object> {

        private final int hash;

        Key(Object task, @Nullable ReferenceQueue<Object> queue) {
            super(task, queue);
            hash = System.identityHashCode(task);
        }

        @Override
        public int hashCode() {
            return hash;
        }

        @Override
        @SuppressWarnings("ReferenceEquality")
        public boolean equals(@Nullable Object other) {
            Object task = get();
            return other == this || task != null && other instanceof Key && ((Key) other).get() == task;
        }
    }
}
