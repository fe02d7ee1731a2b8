package io.holdfast.admission.identity;

/** A JWT was refused. The message contains no part of it. */
public final class InvalidJwtException extends Exception {

    private static final long serialVersionUID = 1L;

    InvalidJwtException(String problem) {
        super("the JWT is not accepted: " + problem, null, false, false);
    }
}
