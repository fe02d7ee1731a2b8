package io.holdfast.router.journal;

/** The journal cannot be read or written, so no request is placed: a repeated one could be on the other side. Answer with 503. */
public final class JournalException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public JournalException(String message) {
        super(message);
    }

    JournalException(String message, Throwable cause) {
        super(message, cause);
    }
}
