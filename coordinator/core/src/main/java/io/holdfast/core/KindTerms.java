package io.holdfast.core;

import io.holdfast.api.Mode;
import io.holdfast.api.TransactionKind;

/** The kind of a transaction, with the terms that only this kind has. */
public sealed interface KindTerms {

    /** The rules version that enforces kinds. {@link LegacyKinds} describes the versions before it. */
    int SINCE_VERSION = 5;

    KindTerms TCC = new Plain(TransactionKind.TCC);
    KindTerms SAGA = new Plain(TransactionKind.SAGA);
    KindTerms XA = new Plain(TransactionKind.XA);

    TransactionKind kind();

    /** The terms of a transaction that declares no kind. */
    static KindTerms of(Mode mode) {
        return mode == Mode.TCC ? TCC : SAGA;
    }

    /** Whether a transaction of this mode can begin with these terms. */
    default boolean canBegin(Mode mode) {
        return switch (this) {
            case Plain plain -> (mode == Mode.TCC) == (equals(TCC) || equals(XA));
            case PreparedTcc tcc -> false;
            case Message message -> mode == Mode.TCC;
            case Workflow workflow -> mode == Mode.TCC;
        };
    }

    /** The mode alone determines the behaviour. This includes the messages of the Java SDK, which are Sagas. */
    record Plain(TransactionKind kind) implements KindTerms {}

    /** Only the owner knows the decision, so neither a deadline nor another client can make it. */
    sealed interface Owned extends KindTerms {
        Callback callback();
    }

    /** A TCC after {@link Command.Prepare}. The response to the callback is the decision. */
    record PreparedTcc(Callback callback) implements Owned {
        @Override
        public TransactionKind kind() {
            return TransactionKind.TCC;
        }
    }

    /**
     * A two-phase message. The response to the callback is the decision, and its branches are retried until they succeed.
     *
     * @param delayMillis   the delivery delay that applies if the callback decides, counted from the begin
     * @param fingerprint   identifies the steps as requested, before topics were resolved; 0 if unknown
     * @param dueWallMillis the earliest delivery time, set by the decision; 0 for none
     */
    record Message(Callback callback, long delayMillis, long fingerprint, long dueWallMillis) implements Owned {
        @Override
        public TransactionKind kind() {
            return TransactionKind.MESSAGE;
        }

        Message dueAt(long wallMillis) {
            return new Message(callback, delayMillis, fingerprint, wallMillis);
        }
    }

    /**
     * A workflow that runs in its owner. Its branches are recorded steps. The callback resumes it, and never decides.
     *
     * @param result the return value, set by the decision; empty for none
     * @param resumed whether a second run has begun
     */
    record Workflow(Callback callback, String result, boolean resumed) implements Owned {
        public Workflow(Callback callback, String result) {
            this(callback, result, false);
        }

        @Override
        public TransactionKind kind() {
            return TransactionKind.WORKFLOW;
        }
    }
}
