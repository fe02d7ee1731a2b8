package io.holdfast.spring.internal.jdbc;

/** Follows the statements and the outermost {@code CalledTransactions calls} in the transaction of a fence. */
public interface CallObserver {

    void beforeStatement(String sql);

    /** The next statement runs only because the fence bypasses a cache. */
    default void beforeCachedQuery() {
    }

    /** Whether it needs {@link #afterMiss}, which costs a proxy for each statement. */
    default boolean watchesMisses() {
        return false;
    }

    /** The last statement has failed, or has matched no row. */
    default void afterMiss() {
    }

    /** The next call declares that level. */
    default void joinedAtReadCommitted() {
    }

    default void beginCall() {
    }

    default void endCall() {
    }

    /** Throws what it has found, because the application may have caught an earlier exception. Called before the commit. */
    void requireNoFinding();
}
