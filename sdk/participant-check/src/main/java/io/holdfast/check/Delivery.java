package io.holdfast.check;

import io.holdfast.api.Operation;

/**
 * One call to the participant.
 *
 * @param isToBeRejected whether it carries the payload that a Try has to reject
 */
public record Delivery(String gid, String branchId, Operation operation, Manner manner, boolean isToBeRejected) {}
