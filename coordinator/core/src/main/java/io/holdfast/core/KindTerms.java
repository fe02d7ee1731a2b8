package io.holdfast.core;

import io.holdfast.api.Mode;
import io.holdfast.api.TransactionKind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The kind of a transaction, with the terms that only this kind has. */
public sealed interface KindTerms {

    /** The rules version that enforces kinds. {@link LegacyKinds} describes the versions before it. */
    int SINCE_VERSION = 5;

    KindTerms TCC = new Plain(TransactionKind.TCC);
    KindTerms SAGA = new Plain(TransactionKind.SAGA);
    KindTerms XA = new Plain(TransactionKind.XA);

    TransactionKind kind();

    /** See {@link Managed}. */
    default boolean isIncident() {
        return false;
    }

    /** Whether it may begin beyond the limits for new work. */
    default boolean usesReserve() {
        return false;
    }

    /** The terms of a transaction that declares no kind. */
    static KindTerms of(Mode mode) {
        return mode == Mode.TCC ? TCC : SAGA;
    }

    /** Whether a transaction of this mode can begin with these terms. */
    default boolean canBegin(Mode mode) {
        return switch (this) {
            case Plain plain -> (mode == Mode.TCC) == (equals(TCC) || equals(XA));
            case Delayed delayed -> mode == Mode.SAGA && delayed.delayMillis() > 0;
            case PreparedTcc tcc -> false;
            case Message message -> mode == Mode.TCC;
            case Workflow workflow -> mode == Mode.TCC;
            case Managed managed -> mode == Mode.TCC && !managed.hasExpired() && managed.waiting().isEmpty()
                    && (managed.incident() == null
                            ? !managed.usesReserve()
                            : managed.incident().locks().rows().isEmpty());
            case StateMachine machine -> mode == Mode.TCC && !machine.callback().url().isEmpty();
        };
    }

    /** The mode alone determines the behaviour. This includes the messages of the Java SDK, which are Sagas. */
    record Plain(TransactionKind kind) implements KindTerms {}

    /**
     * A message of the Java SDK whose actions wait, except for the first one, which checks the commit of the sender.
     *
     * @param delayMillis wall time from the begin
     */
    record Delayed(TransactionKind kind, long delayMillis) implements KindTerms {}

    /** Only the owner knows the decision, so neither a deadline nor another client can make it. */
    sealed interface Owned extends KindTerms {
        Callback callback();
    }

    /** Every branch is a {@link Resource}, and only {@link Command.Enlist} adds one after the begin. */
    sealed interface OfResources extends KindTerms {}

    /**
     * A transaction that its caller or its deadline decides, and that resource managers complete.
     *
     * @param isSequential whether all branches are called one at a time, instead of only those that can affect each other
     * @param hasExpired   whether the deadline has decided it
     * @param waiting      the branches that wait for row locks
     * @param incident     if it records a doubt, the resource of its only branch. It then begins as cancelled
     * @param usesReserve  whether it is an incident for which accepted work may wait
     */
    record Managed(boolean isSequential, boolean hasExpired, List<LockRequest> waiting,
            @Nullable Resource incident, boolean usesReserve) implements OfResources {

        public Managed {
            waiting = List.copyOf(waiting);
        }

        /** For a begin. */
        public Managed(boolean isSequential) {
            this(isSequential, false, List.of(), null, false);
        }

        public static Managed ofIncident(Resource subject, boolean usesReserve) {
            return new Managed(true, false, List.of(), subject, usesReserve);
        }

        @Override
        public boolean isIncident() {
            return incident != null;
        }

        @Override
        public TransactionKind kind() {
            return TransactionKind.TCC;
        }

        Managed withWaiting(List<LockRequest> requests) {
            return new Managed(isSequential, hasExpired, requests, incident, usesReserve);
        }

        Managed expired() {
            return new Managed(isSequential, true, waiting, incident, usesReserve);
        }
    }

    /**
     * A Saga that runs and compensates in its owner. It can change its direction, so it is undecided until it has ended. The callback recovers
     * it, and its owner is the resource id of the application.
     *
     * @param timeoutMillis as requested at the begin. A reported failure shortens only the delay of the callback
     */
    record StateMachine(Callback callback, RecoveryDirection direction,
            long timeoutMillis) implements Owned, OfResources {

        public StateMachine(Callback callback, RecoveryDirection direction) {
            this(callback, direction, callback.afterMillis());
        }

        @Override
        public TransactionKind kind() {
            return TransactionKind.SAGA;
        }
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
