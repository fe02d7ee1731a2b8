package io.holdfast.client;

import io.holdfast.api.UnavailableException;

/**
 * Thrown to the caller of a transaction that <b>has committed</b>, if a flow rule has rejected a message or transaction of one of its after-commit
 * listeners. Repeat that work, but do not repeat the transaction.
 */
public final class AfterCommitRejectedException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception whose cause names the flow rule. */
    public AfterCommitRejectedException(UnavailableException cause) {
        super("the transaction has committed, but a message or transaction of its after-commit listener was rejected."
                + " Repeat the work of the listener, but not the transaction. Cause: " + cause.getMessage(), cause);
    }
}
