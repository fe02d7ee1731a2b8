package io.holdfast.seata.codec;

import java.util.List;

/** What a client sends in one frame. */
public sealed interface Message {

    /**
     * Introduces a transaction manager or a resource manager.
     *
     * @param resourceIds empty for a transaction manager
     */
    record Registration(MessageType type, String version, String application, String group, boolean hasAgent,
            List<String> resourceIds)
            implements
                Message {}

    /** Since 2.7, a resource manager withdraws a data source that it has closed, or all resources before it stops. It reads no response. */
    record Withdrawal(List<String> resourceIds) implements Message {}

    /**
     * One request about a transaction.
     *
     * @param encoded its type code and fields, for the relay to another node
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Single(Request request, byte[] encoded) implements Message {}

    /** @param ids one for each request; empty from clients before 1.5 */
    record Merged(List<Single> requests, List<Integer> ids) implements Message {}

    /**
     * The response to a phase 2 call.
     *
     * @param error empty unless the result code is a failure
     */
    record BranchResponse(boolean isCommit, String xid, long branchId, BranchStatus status, String error)
            implements
                Message {}

    /** A message of a type that this server does not know. */
    record Unknown(int typeCode) implements Message {}
}
