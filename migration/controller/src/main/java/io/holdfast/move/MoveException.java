package io.holdfast.move;

/** A command of a move cannot do what it was told. The message says why, and what to do. */
public final class MoveException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    MoveException(String message) {
        super(message);
    }
}
