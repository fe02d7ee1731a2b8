package io.holdfast.client;

/**
 * Runs when a transaction is confirmed, cancelled or expires, on any instance of the application. It is retried until it returns, and its
 * writes commit once, with its fence. Implementations must be thread-safe.
 *
 * @see Holdfast#listen
 */
@FunctionalInterface
public interface OutcomeListener {

    void onOutcome(OutcomeEvent event) throws Exception;
}
