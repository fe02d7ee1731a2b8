package io.holdfast.migration;

/** A migration command cannot proceed. The message says why, and what to do. */
public final class MigrationException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public MigrationException(String message) {
        super(message);
    }
}
