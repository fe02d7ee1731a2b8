package io.holdfast.client.internal.link;

import io.holdfast.api.Operation;
import java.time.Duration;

/**
 * One call to a participant.
 *
 * @param address where the branch was registered
 * @param payload as registered; for Confirm what Try has returned, if it returned anything
 * @param timeout the limit of this call
 * @param trace   the trace context of the sender
 * @param isMessage whether the coordinator has marked the call as the delivery of a message
 */
public record BranchRequest(String gid, String branchId, Operation operation, String address, byte[] payload,
        Duration timeout, TraceContext trace, boolean isMessage) {

    public BranchRequest(String gid, String branchId, Operation operation, String address, byte[] payload,
            Duration timeout, TraceContext trace) {
        this(gid, branchId, operation, address, payload, timeout, trace, false);
    }

    public BranchRequest(String gid, String branchId, Operation operation, String address, byte[] payload,
            Duration timeout) {
        this(gid, branchId, operation, address, payload, timeout, TraceContext.NONE);
    }
}
