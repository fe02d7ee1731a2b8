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
 */
public record BranchRequest(String gid, String branchId, Operation operation, String address, byte[] payload,
        Duration timeout, TraceContext trace) {

    public BranchRequest(String gid, String branchId, Operation operation, String address, byte[] payload,
            Duration timeout) {
        this(gid, branchId, operation, address, payload, timeout, TraceContext.NONE);
    }
}
