package io.holdfast.client;

import java.time.Duration;

/**
 * A transaction builder. It can run only once and is not thread-safe.
 *
 * @param <P> the builder type
 */
public interface Plan<P> extends Calls<P> {

    /**
     * Sets the time allowed for the Try calls and the decision, or for the actions of a Saga. Defaults to {@code holdfast.deadline}.
     *
     * @throws IllegalArgumentException if the duration is not positive
     */
    P deadline(Duration deadline);

    /**
     * Limits how long the caller waits for each coordinator response and for the transaction to finish.
     *
     * @throws IllegalArgumentException if the duration is not positive
     */
    P waitUpTo(Duration wait);

    /**
     * Runs the transaction and blocks until its outcome is known or the wait times out. Always inspect the result or call
     * {@link Outcome#get}: a cancellation is returned, not thrown.
     *
     * @throws IllegalStateException if this builder has already run
     */
    Outcome<Void> run();
}
