package io.holdfast.spring.internal.jdbc;

/**
 * Marks a thread that holds a connection and needs another. Every connection of the pool may belong to such a thread, so an observed pool gives
 * it an idle or additional one instead of letting it wait.
 */
public final class AdditionalConnections {

    private static final ThreadLocal<Boolean> ARE_ALLOWED = ThreadLocal.withInitial(() -> false);

    private AdditionalConnections() {
    }

    /** Returns the code that ends this. */
    public static Runnable allow() {
        boolean outer = ARE_ALLOWED.get();
        ARE_ALLOWED.set(true);
        return () -> ARE_ALLOWED.set(outer);
    }

    public static boolean areAllowed() {
        return ARE_ALLOWED.get();
    }
}
