package io.holdfast.spring.internal.transaction;

import io.holdfast.api.UnavailableException;
import io.holdfast.client.MessageNotSentException;
import org.jspecify.annotations.Nullable;

/** Carries the rejection of a listener's message to the caller of the committed transaction. Spring would only log it. */
final class RejectedMessages {

    private static final ThreadLocal<@Nullable UnavailableException> PENDING = new ThreadLocal<>();

    private RejectedMessages() {
    }

    /** Whether this thread runs a listener of a database transaction or global transaction that has ended. */
    static boolean isInListener() {
        return TransactionalEvents.isAfterOutcome()
                || TransactionProgress.ofCurrentThread() == TransactionProgress.COMPLETED;
    }

    static void add(UnavailableException rejection) {
        if (isInListener()) {
            PENDING.set(rejection);
        }
    }

    /** Discards what the listeners of an earlier transaction have left, such as one that was rolled back. */
    static void beforeListeners() {
        var unused = take();
    }

    /** @throws MessageNotSentException if a message was rejected since {@link #beforeListeners} */
    static void afterCommitListeners() {
        UnavailableException rejection = take();
        if (rejection != null) {
            throw new MessageNotSentException(rejection);
        }
    }

    /** A listener may run transactions of its own. Only the outermost one has a caller that sees exceptions. */
    private static @Nullable UnavailableException take() {
        UnavailableException rejection = PENDING.get();
        if (rejection == null || isInListener()) {
            return null;
        }
        PENDING.remove();
        return rejection;
    }
}
