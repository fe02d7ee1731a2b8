package io.holdfast.components;

/** A third-party program is missing on this machine. */
public final class MissingProgramException extends Exception {

    /** @param what the missing program, as in a sentence: {@code mariadbd} */
    public MissingProgramException(String what) {
        super(what + " is not installed: run scripts/components.sh");
    }

    /** For a program that exists, but cannot run on this machine. */
    public MissingProgramException(String message, Throwable cause) {
        super(message, cause);
    }
}
