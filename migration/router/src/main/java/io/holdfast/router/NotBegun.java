package io.holdfast.router;

/** Thrown by a flow whose engine has begun nothing, before any Try or action was called. The request then goes to the other engine. */
public final class NotBegun extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public NotBegun(Throwable cause) {
        super(cause);
    }
}
