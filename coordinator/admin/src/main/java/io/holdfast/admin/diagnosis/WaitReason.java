package io.holdfast.admin.diagnosis;

/** Why a transaction is waiting. Clients use it to explain a {@link Diagnosis} in another language. */
public enum WaitReason {
    HELD,
    PAUSED,
    UNDECIDED,
    PREPARED,
    CONFLICTING_RUNS,
    FAILED_XA_COMMITTED,
    RECORDING,
    DELAYED,
    SUSPENDED,
    CALL,
    BLOCKED,
    REJECTED_MESSAGE,
    FINISHED;
}
