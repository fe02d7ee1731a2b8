package io.holdfast.router;

/** A flow has thrown a checked exception, which is the cause. Other exceptions leave the router as they are. */
public final class FlowException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    FlowException(Exception cause) {
        super("the flow has failed: " + cause, cause);
    }
}
