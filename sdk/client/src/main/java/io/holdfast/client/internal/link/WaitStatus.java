package io.holdfast.client.internal.link;

/** What the coordinator says about a {@link WorkflowWait}. */
public sealed interface WaitStatus {

    /** The coordinator calls the workflow again when the wait ends. */
    record Suspended() implements WaitStatus {}

    record TimedOut() implements WaitStatus {}

    @SuppressWarnings("ArrayRecordComponent") // it is never compared
    record Signalled(String id, byte[] payload) implements WaitStatus {}

    /** @param signalId empty for none */
    static WaitStatus of(boolean hasEnded, String signalId, byte[] payload) {
        if (!hasEnded) {
            return new Suspended();
        }
        return signalId.isEmpty() ? new TimedOut() : new Signalled(signalId, payload);
    }
}
