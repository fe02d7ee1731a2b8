package io.holdfast.core;

/**
 * A branch that is registered once it gets its row locks.
 *
 * @param ticket      its position among all waiting requests
 * @param untilMillis the logical time at which it is dropped
 */
public record LockRequest(long ticket, long untilMillis, BranchSpec branch, Resource resource) {

    /** The payload of a waiting request stays in memory, and is stored with each change of its transaction. */
    static final int MAX_PAYLOAD_BYTES = 1024;
}
