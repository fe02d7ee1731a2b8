package io.holdfast.files;

import java.io.IOException;
import java.nio.file.Path;

/** Another process holds the lock on a file. */
public final class InUseException extends IOException {

    private static final long serialVersionUID = 1L;

    private final String owner;

    InUseException(Path file, String owner) {
        super(file + " is locked by " + owner);
        this.owner = owner;
    }

    /** The holder of the lock, as far as it is known, for messages: {@code process 4711}, {@code another process}. */
    public String owner() {
        return owner;
    }
}
