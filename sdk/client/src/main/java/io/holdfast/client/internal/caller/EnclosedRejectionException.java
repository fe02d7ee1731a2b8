package io.holdfast.client.internal.caller;

import io.holdfast.api.UnavailableException;
/** Reports the rejected work of an after-commit listener where an enclosing transaction may still roll back. */
public final class EnclosedRejectionException extends IllegalStateException {

    private static final long serialVersionUID = 1L;

    public EnclosedRejectionException(UnavailableException cause) {
        super("an inner transaction has committed, but the work of its after-commit listener was rejected: "
                + cause.getMessage(), cause);
    }
}
