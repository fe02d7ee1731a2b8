package io.holdfast.client.internal.caller;

import io.holdfast.client.TransactionContext;
import io.holdfast.client.internal.propagation.Scope;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What a framework verifies when a body or a joined request has succeeded. Thread-safe. */
public final class BodyChecks {

    /** Collects observations during one body. */
    public interface Check {

        /**
         * An exception cancels the transaction.
         *
         * @param payloads the objects that the body has passed to branches
         */
        void verify(List<Object> payloads);

        /** Called when a block of {@link TransactionContext#independently} has ended. */
        void afterIndependentBlock();

        /** Called before each branch call. */
        default void beforeCall() {
        }
    }

    private static final ThreadLocal<@Nullable BodyChecks> AROUND_BLOCK = new ThreadLocal<>();

    private final Map<Class<?>, Check> checks = new ConcurrentHashMap<>(0);
    private final Queue<Object> payloads = new ConcurrentLinkedQueue<>();

    /** The check of this type for the body on this thread; null outside a body. */
    public static <T extends Check> @Nullable T current(Class<T> type, Supplier<T> create) {
        return Scope.current() instanceof BodyScope body ? body.transaction().checks().get(type, create) : null;
    }

    /** The same for the body whose independent block this thread runs. */
    public static <T extends Check> @Nullable T aroundBlock(Class<T> type, Supplier<T> create) {
        BodyChecks body = AROUND_BLOCK.get();
        return body == null ? null : body.get(type, create);
    }

    public static boolean isInIndependentBlock() {
        return AROUND_BLOCK.get() != null;
    }

    private <T extends Check> T get(Class<T> type, Supplier<T> create) {
        return type.cast(checks.computeIfAbsent(type, missing -> create.get()));
    }

    public void runIndependentBlock(Runnable block) {
        BodyChecks outer = AROUND_BLOCK.get();
        AROUND_BLOCK.set(this);
        try {
            block.run();
        } finally {
            AROUND_BLOCK.set(outer);
            checks.values().forEach(Check::afterIndependentBlock);
        }
    }

    void passed(@Nullable Object payload) {
        checks.values().forEach(Check::beforeCall);
        if (payload != null) {
            payloads.add(payload);
        }
    }

    public boolean isEmpty() {
        return checks.isEmpty();
    }

    /** Runs each check once. */
    public void verify() {
        for (Class<?> type : checks.keySet()) {
            Check check = checks.remove(type);
            if (check != null) {
                check.verify(List.copyOf(payloads));
            }
        }
    }
}
