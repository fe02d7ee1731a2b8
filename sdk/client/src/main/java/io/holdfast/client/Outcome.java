package io.holdfast.client;

import org.jspecify.annotations.NullUnmarked;
import org.jspecify.annotations.Nullable;

/**
 * What became of a transaction.
 *
 * @param <T> what its body returns
 */
public sealed interface Outcome<T extends @Nullable Object> {

    /** The id of the transaction. */
    String gid();

    /**
     * The value of the body.
     *
     * @throws RuntimeException                          what the body has thrown, for example a
     *                                                   {@link io.holdfast.api.RejectedException}
     * @throws io.holdfast.api.CancelledException        if it was cancelled for another reason, or the body threw a checked exception
     * @throws io.holdfast.api.UnavailableException      if nothing has begun
     * @throws io.holdfast.api.UnknownOutcomeException   if the outcome is not known here
     */
    @NullUnmarked // Kotlin would otherwise assert that the result of an Outcome<Void> is not null
    T get();

    /** Decided to confirm, so it will happen. */
    non-sealed interface Confirmed<T extends @Nullable Object> extends Outcome<T> {

        /** Whether no call is owed any more. */
        boolean done();
    }

    /** Decided to cancel. The Cancels or compensations may still be pending. */
    non-sealed interface Cancelled<T extends @Nullable Object> extends Outcome<T> {

        /** For people. */
        String reason();

        /** What the body or a branch has thrown; null if it was cancelled for another reason. */
        @Nullable
        Throwable cause();

        /** Whether the coordinator has reported that no Cancel or compensation is owed any more. {@link Holdfast#ask} tells that later. */
        default boolean done() {
            return false;
        }
    }

    /** Not known here: {@link Holdfast#ask} will tell. */
    non-sealed interface Pending<T extends @Nullable Object> extends Outcome<T> {}
}
