package io.holdfast.client.internal.link;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.UnavailableException;
import org.jspecify.annotations.Nullable;

/** The coordinator has not answered. */
public final class NoAnswerException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final boolean mayHaveBeenDone;

    /** @param mayHaveBeenDone whether the request may have reached it */
    public NoAnswerException(boolean mayHaveBeenDone, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.mayHaveBeenDone = mayHaveBeenDone;
    }

    /** Whether the request may have been carried out. */
    public boolean mayHaveBeenDone() {
        return mayHaveBeenDone;
    }

    /** What the application gets if the request has no effect. */
    public UnavailableException asUnavailable() {
        String summary = Thread.currentThread().isInterrupted()
                ? "the thread was interrupted"
                : getCause() instanceof RefusedException
                        ? "the coordinator rejected the request"
                        : "the coordinator is unreachable";
        return new UnavailableException(ErrorCode.NO_LEADER, summary + ": " + getMessage(), this);
    }
}
