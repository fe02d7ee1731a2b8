package io.holdfast.agent.hook;

import org.jspecify.annotations.Nullable;

/** Spring's transaction context on the current thread. */
public final class Spring {

    private static final @Nullable Class<?> CONTEXT = findContext();

    private Spring() {
    }

    /** Call it only after Seata's client has loaded. */
    public static boolean isInTransaction() {
        return CONTEXT != null && (Boolean) Members.get(CONTEXT, "isActualTransactionActive");
    }

    private static @Nullable Class<?> findContext() {
        try {
            return Class.forName("org.springframework.transaction.support.TransactionSynchronizationManager", true,
                    Seata.context().getClassLoader());
        } catch (ClassNotFoundException e) {
            return null;
        }
    }
}
