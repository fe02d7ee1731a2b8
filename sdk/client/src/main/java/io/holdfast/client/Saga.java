package io.holdfast.client;

/**
 * Builder for a Saga. The coordinator calls the actions, and compensates them if one is rejected or the deadline expires. Not
 * thread-safe.
 *
 * <pre>{@code
 * void book(Holdfast holdfast, Flight flight) {
 *     holdfast.saga().then(flight::book, "12A").then(flight::book, "12B").run().get();
 * }
 * }</pre>
 */
public interface Saga extends Plan<Saga> {

    /**
     * Starts the Saga without waiting for its outcome. It has no deadline unless one is set.
     * <p>
     * In a read-write Spring transaction, and in the transaction of an operation, step or undo, the Saga starts only if that transaction
     * commits, and the commit can throw the exceptions of this method. Elsewhere the Saga is durable when this method returns.
     * <p>
     * A step, undo, Confirm, Cancel or Compensate that queries the status of its own Saga starts it at once, even if it rolls back later.
     *
     * @return the gid
     * @throws io.holdfast.api.UnavailableException if the Saga was not started
     * @throws io.holdfast.api.UnknownOutcomeException if the Saga may have been started
     * @throws IllegalStateException if called in the body of a TCC transaction, or in an after-commit listener that has used
     *         the database without a transaction of its own
     */
    String start();

    /**
     * As {@link #run}, with the return value of the Saga's workflow.
     *
     * @see Holdfast#result
     */
    <T> Outcome<T> call(Class<T> result);
}
