package io.holdfast.node.backup;

/** A backup cannot be taken or restored. The message says why and, where possible, what to do. */
public final class BackupException extends Exception {

    private static final long serialVersionUID = 1L;

    public BackupException(String message) {
        super(message);
    }

    public BackupException(String message, Throwable cause) {
        super(message, cause);
    }
}
