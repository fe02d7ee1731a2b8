package io.holdfast.api;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Thrown by a branch method to report that its work is still in progress and that it must be called again. Except in an XA Try, the
 * writes of the method are committed, so it can record its progress.
 */
public final class OngoingException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final @Nullable Duration askAgain;

    /** Requests another call after the default interval. */
    public OngoingException() {
        this(null, "still in progress");
    }

    /**
     * Requests another call after the given delay.
     *
     * @throws IllegalArgumentException if the delay is not positive
     */
    public OngoingException(Duration askAgain) {
        this(askAgain, "still in progress: retry in " + askAgain);
        if (askAgain.isNegative() || askAgain.isZero()) {
            throw new IllegalArgumentException("askAgain=" + askAgain + "; allowed: a positive duration");
        }
    }

    private OngoingException(@Nullable Duration askAgain, String message) {
        super(message);
        this.askAgain = askAgain;
    }

    /** Returns the delay before the next call, or null for the default interval. */
    public @Nullable Duration askAgain() {
        return askAgain;
    }
}
