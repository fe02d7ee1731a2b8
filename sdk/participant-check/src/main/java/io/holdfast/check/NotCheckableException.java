package io.holdfast.check;

/** Thrown if a precondition of the check is not met. The one-line message explains what to change. */
public final class NotCheckableException extends Exception {

    private static final long serialVersionUID = 1L;

    public NotCheckableException(String message) {
        super(message);
    }

    public NotCheckableException(String message, Throwable cause) {
        super(message, cause);
    }
}
