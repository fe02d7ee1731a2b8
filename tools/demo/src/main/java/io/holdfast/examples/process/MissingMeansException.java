package io.holdfast.examples.process;

import io.holdfast.components.MissingProgramException;

/** The machine lacks something that the demo needs. The message says what it is, and how to get it. */
public final class MissingMeansException extends Exception {
    public MissingMeansException(String message, Throwable cause) {
        super(message, cause);
    }

    /** @param missing a program that {@code --components real} needs */
    public MissingMeansException(MissingProgramException missing) {
        this("--components real needs " + missing.what()
                + ", which is not installed. Run scripts/components.sh, or use --components embedded.", missing);
    }
}
