package io.holdfast.engine;

/** An operation of log or store failed. The message names the file. */
public final class StorageException extends Exception {

    private static final long serialVersionUID = 1L;

    /** The kind of failure, which decides what happens next. */
    public enum Kind {
        /** The files contradict themselves: the node refuses to start and changes nothing (guarantee G9). */
        DAMAGED,
        /** Another process holds the lock on the directory. */
        LOCKED,
        /** No room is left. */
        FULL,
        /** The disk refused a read, a write or a sync: the process stops acknowledging and ends. */
        FAILED
    }

    private final Kind kind;

    public StorageException(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    public StorageException(Kind kind, String message, Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }
}
