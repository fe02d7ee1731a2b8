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
     * Starts the Saga without waiting for its outcome. The Saga is durable when this method returns. It has no deadline unless one is
     * set.
     * <p>
     * If a Spring after-commit listener has an open transaction or uncommitted statements, the Saga is sent as a {@link Message}: its
     * actions run if and only if they commit. With an explicit gid, that commit can throw the exceptions of this method.
     *
     * @return the gid
     * @throws io.holdfast.api.UnavailableException if the Saga was not started
     * @throws io.holdfast.api.UnknownOutcomeException if the Saga may have been started
     * @throws IllegalStateException if called in the body of a TCC transaction
     */
    String start();
}
