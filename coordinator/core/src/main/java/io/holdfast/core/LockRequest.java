package io.holdfast.core;

/**
 * A branch that is registered once it gets its row locks. It has no payload.
 *
 * @param ticket      its position among all waiting requests
 * @param untilMillis the logical time at which it is dropped
 */
public record LockRequest(long ticket, long untilMillis, BranchSpec branch, Resource resource) {}
