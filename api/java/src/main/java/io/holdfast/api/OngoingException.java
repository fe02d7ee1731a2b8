package io.holdfast.api;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Thrown by any method of a branch: it is not done yet and has to be called again. What the method has written until then is kept, so that
 * it can note what it has asked for.
 */
public final class OngoingException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final @Nullable Duration askAgain;

    /** Called again after the usual time. */
    public OngoingException() {
        this(null, "not done yet");
    }

    /** @param askAgain the time until the next call; positive */
    public OngoingException(Duration askAgain) {
        this(askAgain, "not done yet: call again in " + askAgain);
        if (askAgain.isNegative() || askAgain.isZero()) {
            throw new IllegalArgumentException("askAgain=" + askAgain + "; allowed: more than nothing");
        }
    }

    private OngoingException(@Nullable Duration askAgain, String message) {
        super(message);
        this.askAgain = askAgain;
    }

    /** The time until the next call; null for the usual one. */
    public @Nullable Duration askAgain() {
        return askAgain;
    }
}
