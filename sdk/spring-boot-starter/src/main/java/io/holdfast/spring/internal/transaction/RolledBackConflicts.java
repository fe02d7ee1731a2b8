package io.holdfast.spring.internal.transaction;

import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The entities whose {@code @Version} MyBatis-Plus has raised in the last transaction of a thread that was rolled back after a conflict. A
 * retry with such an entity would overwrite the other writer.
 */
public final class RolledBackConflicts {

    private static final int MAX_ENTITIES = 1_000;
    private static final ThreadLocal<@Nullable List<Conflict>> LAST = new ThreadLocal<>();

    private record Conflict(WeakReference<Object> entity, Object version) {}

    private RolledBackConflicts() {
    }

    /** @param versions the original version of each entity */
    static void remember(Map<Object, Object> versions) {
        if (!versions.isEmpty()) {
            LAST.set(versions.entrySet().stream().limit(MAX_ENTITIES)
                    .map(stale -> new Conflict(new WeakReference<>(stale.getKey()), stale.getValue())).toList());
        }
    }

    /** The original version of such an entity, which is forgotten; null for any other one. */
    public static @Nullable Object take(Object entity) {
        List<Conflict> last = LAST.get();
        Conflict found = last == null
                ? null
                : last.stream().filter(conflict -> conflict.entity().refersTo(entity)).findFirst().orElse(null);
        if (last == null || found == null) {
            return null;
        }
        LAST.set(last.stream().filter(conflict -> !conflict.equals(found)).toList());
        return found.version();
    }
}
