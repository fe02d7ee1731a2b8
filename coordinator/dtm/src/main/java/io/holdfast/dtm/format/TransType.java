package io.holdfast.dtm.format;

import io.holdfast.api.Mode;
import io.holdfast.api.TransactionKind;
import io.holdfast.core.Transaction;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** dtm's transaction types, which its field {@code trans_type} names. */
public enum TransType {
    TCC, SAGA, MSG, XA, WORKFLOW;

    private final String wireName = name().toLowerCase(Locale.ROOT);

    /** Null if dtm has no such type. */
    public static @Nullable TransType parse(String name) {
        for (TransType type : values()) {
            if (type.wireName.equals(name)) {
                return type;
            }
        }
        return null;
    }

    public static TransType of(Transaction transaction) {
        // The messages and workflows of the Java SDK are Sagas.
        return transaction.mode() == Mode.SAGA ? SAGA : switch (transaction.kind()) {
            case TCC -> TCC;
            case SAGA -> SAGA;
            case MESSAGE -> MSG;
            case XA -> XA;
            case WORKFLOW -> WORKFLOW;
        };
    }

    public TransactionKind kind() {
        return switch (this) {
            case TCC -> TransactionKind.TCC;
            case SAGA -> TransactionKind.SAGA;
            case MSG -> TransactionKind.MESSAGE;
            case XA -> TransactionKind.XA;
            case WORKFLOW -> TransactionKind.WORKFLOW;
        };
    }

    public String wireName() {
        return wireName;
    }
}
