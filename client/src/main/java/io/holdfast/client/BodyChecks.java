package io.holdfast.client;

import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What a framework verifies when a body or a joined request has succeeded. For Holdfast's own modules. Thread-safe. */
public final class BodyChecks {

    /** Collects observations during one body. */
    public interface Check {

        /**
         * An exception cancels the transaction.
         *
         * @param payloads the objects that the body has passed to branches
         */
        void verify(List<Object> payloads);
    }

    private final Map<Class<?>, Check> checks = new ConcurrentHashMap<>(0);
    private final Queue<Object> payloads = new ConcurrentLinkedQueue<>();

    /** The check of this type for the body on this thread; null outside a body. */
    public static <T extends Check> @Nullable T current(Class<T> type, Supplier<T> create) {
        return Scope.current() instanceof BodyScope body
                ? type.cast(body.transaction().checks().checks.computeIfAbsent(type, missing -> create.get()))
                : null;
    }

    void passed(@Nullable Object payload) {
        if (payload != null) {
            payloads.add(payload);
        }
    }

    /** Runs each check once. */
    void verify() {
        for (Class<?> type : checks.keySet()) {
            Check check = checks.remove(type);
            if (check != null) {
                check.verify(List.copyOf(payloads));
            }
        }
    }
}
