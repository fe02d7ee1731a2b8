package io.holdfast.api.internal;

import io.holdfast.api.TransactionKind;

/** Marks the calls of a Java message, which otherwise look like those of a Saga. Earlier coordinators do not send it. */
public final class KindHeader {

    public static final String NAME = "holdfast-kind";
    public static final String MESSAGE = TransactionKind.MESSAGE.wireName();

    private KindHeader() {
    }
}
