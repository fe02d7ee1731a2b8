package io.holdfast.check;

import io.holdfast.api.Operation;

/**
 * One call to the participant.
 *
 * @param manner         the fault to inject
 * @param isToBeRejected whether to send the payload that Try must reject
 */
public record Delivery(String gid, String branchId, Operation operation, Manner manner, boolean isToBeRejected) {}
