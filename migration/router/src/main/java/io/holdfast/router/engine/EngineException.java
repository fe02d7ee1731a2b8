package io.holdfast.router.engine;

/** Thrown when an engine is unreachable or its response is unexpected. It implies nothing about the outcome of a transaction. */
public final class EngineException extends Exception {

    private static final long serialVersionUID = 1L;

    public EngineException(String message, Throwable cause) {
        super(message, cause);
    }

    public EngineException(String message) {
        super(message);
    }
}
