package io.holdfast.client.internal;

import io.holdfast.client.internal.caller.LocalTransaction;
import io.holdfast.client.internal.message.CommitCheck;
import io.holdfast.client.internal.participant.ListenerPhase;
import io.holdfast.client.internal.participant.ListenerWork;
import io.holdfast.fence.Fence;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What a framework binds to threads. Thread-safe. */
public interface Surroundings {

    /** Of plain Java, which binds nothing. */
    Surroundings NONE = new Surroundings() {
    };

    /** Runs a Try so that it shares nothing with its caller, except a database transaction that is open on the database of its fence. */
    default <T extends @Nullable Object> T runTry(Fence fence, Duration untilDeadline, Callable<T> work)
            throws Exception {
        return work.call();
    }

    /** Called for the input of a branch call, which has survived serialization. */
    default void verifyPayload(@Nullable Object input) {
    }

    /** The read-write database transaction of this thread; null if there is none whose commit can be observed. */
    default @Nullable LocalTransaction localTransaction() {
        return null;
    }

    /** The check for the markers in a {@link #localTransaction}. */
    default CommitCheck commitCheck(ClientRuntime client) {
        throw new IllegalStateException("no framework manages the database transactions of this client");
    }

    /** Runs code outside the {@link #localTransaction}. */
    default void outsideLocalTransaction(Runnable code) {
        code.run();
    }

    /** Runs a global transaction so that its caller keeps no connection or cached result from one query to the next. */
    default <T> T around(Supplier<T> transaction) {
        return transaction.get();
    }

    /**
     * Called in the scope of a body before it runs.
     *
     * @param input the body, or the arguments of its method
     */
    default void beforeBody(@Nullable Object input) {
    }

    /** Whether a write that the caller makes next may restore columns that it has only read, as that of an entity does. */
    default boolean writesWholeRows() {
        return false;
    }

    /** Whether the caller has loaded rows that {@link #afterBranches} and {@link #afterCancel} reload. */
    default boolean cachesRows() {
        return false;
    }

    /** Called when the caller learns that branches have written: what the caller has cached may be stale. */
    default void afterBranches(String gid) {
    }

    /** Called instead of {@link #afterBranches} for a transactional caller. What it has cached stays as it is, but must not erase a Confirm. */
    default void afterConfirms() {
    }

    /** Called instead of {@link #requireNoDatabaseTransaction} before a Saga that may start within the transaction of a fence. */
    default void beforeSagaOfOperation() {
    }

    /** Called when the caller continues although branches may still write, so that even what it loads next can become stale. */
    default void besideBranches() {
    }

    /**
     * Called before a body writes outside its transaction, with what it has cached: that must be neither stale nor changed.
     *
     * @throws IllegalStateException if it is changed
     */
    default void beforeIndependentWrites() {
    }

    /** Called when a transaction is cancelled: what its caller has changed in memory must not be saved by accident. */
    default void afterCancel(String gid) {
    }

    /** Called when a caller begins to wait: gives back what others may need meanwhile, for example a connection. */
    default void beforeWaiting() {
    }

    /** Called before a Saga that its caller does not wait for. It may commit the statements of a listener. */
    default ListenerWork settleListenerWork() {
        return ListenerWork.NONE;
    }

    /**
     * Waits for branches that run in this process.
     *
     * @param withoutWaiting supplies the result if waiting would keep the last connection from them
     */
    default <T> T awaitLocalBranches(Supplier<T> waiting, Supplier<T> withoutWaiting) {
        return waiting.get();
    }

    /**
     * Checks that no database transaction is open on this thread: it would be committed after the decision, and each caller would need two
     * connections.
     *
     * @param what begins the message
     * @throws IllegalStateException if there is one
     */
    default void requireNoDatabaseTransaction(String what) {
    }

    /** The tenant of a new transaction; null for none. */
    default @Nullable String tenant() {
        return null;
    }

    /** Whether this thread runs a listener of a transaction that has ended. */
    default ListenerPhase listenerPhase() {
        return ListenerPhase.NONE;
    }

}
