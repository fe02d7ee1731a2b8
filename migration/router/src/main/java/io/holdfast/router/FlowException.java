package io.holdfast.router;

/** Wraps a checked exception thrown by a {@link Flow}. The outcome is unknown, so the client should retry with the same ID. */
public final class FlowException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    FlowException(Exception cause) {
        super("the flow failed: " + cause, cause);
    }
}
