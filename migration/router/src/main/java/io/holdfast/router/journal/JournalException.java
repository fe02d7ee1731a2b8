package io.holdfast.router.journal;

/**
 * Thrown when the journal is unavailable. The router then executes nothing, because the request may already be pinned to the other
 * engine. Respond with 503.
 */
public final class JournalException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public JournalException(String message) {
        super(message);
    }

    public JournalException(String message, Throwable cause) {
        super(message, cause);
    }
}
