package io.holdfast.engine.dispatch;

import io.holdfast.api.TransactionKind;

/**
 * A sample of the calls that wait for one participant.
 *
 * @param waiting    all calls that are due and have no slot
 * @param background those of them whose transactions are not {@linkplain #isInteractive interactive}
 * @param completed  definite responses since the previous sample
 */
public record CallQueue(int waiting, int background, int completed) {
    /** Names the queue in which a call to this address waits. */
    public static String name(String url, String partition) {
        return Target.name(Address.participant(url), partition);
    }

    /** Whether a caller drives the transaction. Programs may queue the other kinds in bulk. */
    public static boolean isInteractive(TransactionKind kind) {
        return kind == TransactionKind.TCC || kind == TransactionKind.XA;
    }

    public CallQueue plus(CallQueue other) {
        return new CallQueue(waiting + other.waiting, background + other.background, completed + other.completed);
    }
}
