package io.holdfast.client.internal.link;

import java.time.Duration;

/**
 * The wait of a workflow, identified by its branch and step.
 *
 * @param name         the signal; empty for a sleep
 * @param unreadableId the signal that has ended the wait, if the workflow asks for another one; otherwise empty
 */
public record WorkflowWait(String gid, String branchId, int step, String name, Duration timeout, String unreadableId) {

    public WorkflowWait returning(String signalId) {
        return new WorkflowWait(gid, branchId, step, name, timeout, signalId);
    }
}
