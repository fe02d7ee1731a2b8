package io.holdfast.client.internal.participant;

import io.holdfast.api.RejectedException;

/**
 * The cause of the rejection of an action whose payload has failed validation. That cancels a Saga. A message is retried instead:
 * its sender has committed, and no code of the application has decided to drop it.
 */
public final class InvalidPayloadException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private InvalidPayloadException(Exception violation) {
        super(violation);
    }

    public static RejectedException rejection(Exception violation) {
        RejectedException rejection = new RejectedException("invalid", String.valueOf(violation.getMessage()));
        rejection.initCause(new InvalidPayloadException(violation));
        return rejection;
    }
}
