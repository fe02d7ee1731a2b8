package io.holdfast.check;

/** The participant cannot be checked as it stands. The message is one line that says what to change. */
public final class NotCheckableException extends Exception {

    private static final long serialVersionUID = 1L;

    public NotCheckableException(String message) {
        super(message);
    }

    public NotCheckableException(String message, Throwable cause) {
        super(message, cause);
    }
}
