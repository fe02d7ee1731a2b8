package io.holdfast.engine.dispatch;

import io.holdfast.api.Mode;
import io.holdfast.api.TransactionKind;
import io.holdfast.api.internal.KindHeader;
import io.holdfast.core.Attributes.Header;
import io.holdfast.core.Transaction;
import java.util.List;
import java.util.stream.Stream;

/** Chooses the headers for the calls of a transaction. */
final class CallHeaders {

    private static final List<Header> MESSAGE = List.of(new Header(KindHeader.NAME, KindHeader.MESSAGE));

    private CallHeaders() {
    }

    static List<Header> of(Transaction transaction) {
        List<Header> stored = transaction.terms().callHeaders();
        if (transaction.mode() != Mode.SAGA || transaction.kind() != TransactionKind.MESSAGE) {
            return stored;
        }
        return stored.isEmpty() ? MESSAGE : Stream.concat(stored.stream(), MESSAGE.stream()).toList();
    }
}
