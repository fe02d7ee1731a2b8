package io.holdfast.client;

import io.holdfast.api.UnavailableException;

/**
 * Thrown to the caller of a transaction that <b>has committed</b>, if a flow rule has rejected a message of one of its after-commit
 * listeners. Send the message again, but do not repeat the transaction.
 */
public final class MessageNotSentException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception whose cause names the flow rule. */
    public MessageNotSentException(UnavailableException cause) {
        super("the transaction has committed, but a message of its after-commit listener was not sent. Send the"
                + " message again without repeating the transaction. Cause: " + cause.getMessage(), cause);
    }
}
