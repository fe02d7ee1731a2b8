package io.holdfast.components;

/** A third-party program is missing on this machine. */
public final class MissingProgramException extends Exception {
    private final String what;

    /** @param what the missing program, as in a sentence: {@code mariadbd} */
    public MissingProgramException(String what) {
        super(what + " is not installed: run scripts/components.sh");
        this.what = what;
    }

    /** The missing program, as in a sentence. */
    public String what() {
        return what;
    }
}
