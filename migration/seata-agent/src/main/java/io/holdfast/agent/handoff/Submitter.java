package io.holdfast.agent.handoff;

/** The kind of work that hands tasks to other threads. */
public enum Submitter {
    /** In AT or XA mode. */
    TRANSACTION,
    /** A request from a transaction, before its receiver has bound the xid. */
    UNBOUND_REQUEST,
    /** A request whose handler has since suspended or replaced its xid. Its work is independent, so its calls must not carry that xid. */
    SUSPENDED_REQUEST,
    /** A {@linkplain RetryMarker retry}, outside a transaction. Its work must not begin one. */
    REPEATED_REQUEST,
    /** Work whose xid is {@linkplain MisplacedXid#HANDED_OVER handed over}. Its tasks must not write, with or without that xid. */
    HANDOVER,
    FENCED_TRY,
    FENCED_PHASE_TWO,
    /** The work or the compensation within the Saga fence, which can skip or roll back either. */
    SAGA_STEP,
    /** A state, a Saga action or its compensation, outside the fence. It may call other services, but neither it nor its tasks may write. */
    STATE;

    boolean isRequest() {
        return this == UNBOUND_REQUEST || isIndependent();
    }

    /** Whether its writes and calls belong to no transaction. */
    boolean isIndependent() {
        return this == SUSPENDED_REQUEST || this == REPEATED_REQUEST;
    }

    boolean isFenced() {
        return this == FENCED_TRY || isFinal();
    }

    /** Whether no global rollback undoes its work, so that a refusal is an incident instead of a veto. */
    boolean isFinal() {
        return mayCallWithoutXid() || this == SAGA_STEP;
    }

    boolean mayCallWithoutXid() {
        return this == FENCED_PHASE_TWO || this == STATE;
    }
}
