package io.holdfast.dtm.transaction;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.core.Branch;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Reply;
import io.holdfast.core.WorkflowStep;
import io.holdfast.dtm.format.DtmResult;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Delays the responses after which a workflow's client may commit or roll back an XA step, so that MariaDB has ended the preparing session.
 * The client makes these calls itself, so {@code RepeatedXaCalls} cannot protect them.
 */
public record XaStepDelay(long millis) {

    /**
    * The client records the action of an XA step after it has closed the session. A resumed workflow does not wait: on MySQL, a second run
    * that reaches a prepared step rolls it back, so the step must not stay prepared longer than necessary.
    */
    public CompletableFuture<Reply> afterRecord(WorkflowStep step, Reply reply) {
        return delayed(reply, millis > 0 && step.phase() == WorkflowStep.Phase.ACTION
                && reply instanceof Reply.Done done
                && !(done.transaction().terms().kindTerms() instanceof KindTerms.Workflow terms && terms.resumed())
                && new WorkflowStep(step.id(), WorkflowStep.Phase.BUSINESS, true).recordIn(done.transaction()) != null);
    }

    /** A resumed run may follow the close just as quickly. It must also learn of the steps that another run records during the delay. */
    public CompletableFuture<DtmResult> afterResume(DtmResult result, Supplier<CompletableFuture<DtmResult>> current) {
        long steps = openXaSteps(result);
        return millis == 0 || steps == 0
                ? completedFuture(result)
                : delayed(result, true).thenCompose(stale -> current.get())
                        .thenCompose(fresh -> openXaSteps(fresh) == steps
                                ? completedFuture(fresh)
                                : afterResume(fresh, current));
    }

    private static long openXaSteps(DtmResult result) {
        return result instanceof DtmResult.Progress progress && progress.workflow().transaction().isPrepared()
                ? progress.workflow().transaction().branches().stream().map(Branch::step)
                        .filter(step -> step != null && step.phase() == WorkflowStep.Phase.BUSINESS).count()
                : 0;
    }

    private <T> CompletableFuture<T> delayed(T value, boolean waits) {
        return waits
                ? new CompletableFuture<T>().completeOnTimeout(value, millis, TimeUnit.MILLISECONDS)
                : completedFuture(value);
    }
}
