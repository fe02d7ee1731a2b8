package io.holdfast.router;

/**
 * Thrown by a {@link Flow} that could not begin its transaction and has called no Try or action. The first attempt of a TCC then fails
 * over to the default upstream. A Saga never fails over, because a delayed submit would still run it.
 */
public final class NotBegun extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public NotBegun(Throwable cause) {
        super(cause);
    }
}
