package io.holdfast.client;

import org.jspecify.annotations.NullUnmarked;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a transaction at the time of a call. It is not updated; use {@link Holdfast#status} to query again.
 *
 * <pre>{@code
 * int httpStatus(Outcome<?> outcome) {
 *     if (outcome instanceof Outcome.Pending) {
 *         return 202; // not a failure: it may still be confirmed
 *     }
 *     return outcome instanceof Outcome.Confirmed ? 200 : 409;
 * }
 * }</pre>
 *
 * @param <T> the result type of the transaction body
 */
public sealed interface Outcome<T extends @Nullable Object> {

    /** Returns the global transaction ID. It may be empty if no transaction was started. */
    String gid();

    /**
     * Returns the result of the body if the transaction was confirmed. Does not block.
     *
     * @throws RuntimeException the exception thrown by the body, for example {@link io.holdfast.api.RejectedException}
     * @throws io.holdfast.api.CancelledException if the transaction was cancelled for another reason, or the body threw a checked
     *         exception
     * @throws io.holdfast.api.UnavailableException if no transaction was started
     * @throws io.holdfast.api.UnknownOutcomeException if the outcome is pending
     */
    @NullUnmarked // Kotlin would otherwise assert that the result of an Outcome<Void> is not null
    T get();

    /** The transaction is confirmed. Confirm calls may still be pending. */
    non-sealed interface Confirmed<T extends @Nullable Object> extends Outcome<T> {

        /** Returns whether all calls to participants have completed, or an operator has settled the transaction in their place. */
        boolean done();
    }

    /** The transaction is cancelled. Cancel or Compensate calls may still be pending. */
    non-sealed interface Cancelled<T extends @Nullable Object> extends Outcome<T> {

        /** Returns a human-readable reason. Do not parse it. */
        String reason();

        /** Returns the exception thrown by the body or a branch, or null if the cancellation had another reason. */
        @Nullable
        Throwable cause();

        /** Returns whether the coordinator reported that all Cancel or Compensate calls have completed, or were settled manually. */
        default boolean done() {
            return false;
        }
    }

    /** The outcome is not known yet. Query it later with {@link Holdfast#status}. */
    non-sealed interface Pending<T extends @Nullable Object> extends Outcome<T> {}
}
