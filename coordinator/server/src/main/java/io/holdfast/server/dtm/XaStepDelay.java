package io.holdfast.server.dtm;

import io.holdfast.core.Branch;
import io.holdfast.core.Reply;
import io.holdfast.core.WorkflowStep;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Delays the responses after which a workflow's client may commit or roll back an XA step, so that MariaDB has ended the preparing session.
 * The client makes these calls itself, so {@link RepeatedXaCalls} cannot protect them.
 */
record XaStepDelay(long millis) {

    /** The client records the action of an XA step after it has closed the session. */
    CompletableFuture<Reply> afterRecord(WorkflowStep step, Reply reply) {
        return delayed(reply, millis > 0 && step.phase() == WorkflowStep.Phase.ACTION
                && reply instanceof Reply.Done done
                && new WorkflowStep(step.id(), WorkflowStep.Phase.BUSINESS, true).recordIn(done.transaction()) != null);
    }

    /** A resumed run may follow the close just as quickly. */
    CompletableFuture<DtmResult> afterResume(DtmResult result) {
        return delayed(result, millis > 0 && result instanceof DtmResult.Progress progress
                && progress.workflow().transaction().isPrepared()
                && progress.workflow().transaction().branches().stream().map(Branch::step)
                        .anyMatch(step -> step != null && step.phase() == WorkflowStep.Phase.BUSINESS));
    }

    private <T> CompletableFuture<T> delayed(T value, boolean waits) {
        return waits
                ? new CompletableFuture<T>().completeOnTimeout(value, millis, TimeUnit.MILLISECONDS)
                : CompletableFuture.completedFuture(value);
    }
}
