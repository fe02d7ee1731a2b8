package io.holdfast.router.engine;

/** An engine has not answered, or not with what was asked. */
public final class EngineException extends Exception {

    private static final long serialVersionUID = 1L;

    public EngineException(String message, Throwable cause) {
        super(message, cause);
    }

    public EngineException(String message) {
        super(message);
    }
}
