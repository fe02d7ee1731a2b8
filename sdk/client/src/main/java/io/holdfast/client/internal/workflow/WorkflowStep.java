package io.holdfast.client.internal.workflow;

import io.holdfast.api.CancelledException;
import io.holdfast.api.OngoingException;
import io.holdfast.api.RejectedException;
import io.holdfast.api.UnknownOutcomeException;
import io.holdfast.client.Outcome;
import io.holdfast.client.Workflow;
import io.holdfast.client.internal.link.ReceivedSignal;
import io.holdfast.client.internal.outcome.Outcomes;
import io.holdfast.client.internal.outcome.WorkflowRules;
import io.holdfast.client.internal.participant.BranchScope;
import io.holdfast.client.internal.step.StepResults;
import io.holdfast.client.internal.step.StoredStep;
import io.holdfast.client.internal.thread.Scope;
import io.holdfast.client.internal.trace.TraceScope;
import io.holdfast.fence.internal.workflow.RecordedSteps;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One call of {@link Workflow#step}: runs the step in its scope, or replays it. For one thread. */
public final class WorkflowStep<T extends @Nullable Object> {

    private final RecordedSteps.Kind kind;
    private final RecordedSteps steps;
    private final BranchScope workflow;
    private final int number;
    private final BranchScope scope;
    private final String name;
    private final StepResults<T> results;
    private final Callable<T> work;
    private Supplier<@Nullable ReceivedSignal> signal = () -> null;
    private boolean hasRun;

    WorkflowStep(RecordedSteps.Kind kind, RecordedSteps steps, BranchScope workflow, String name, Class<T> type,
            Callable<T> work) {
        this.kind = kind;
        this.steps = steps;
        this.workflow = workflow;
        this.number = steps.next();
        this.scope = workflow.step(number);
        this.name = name;
        this.results = new StepResults<>(name, type);
        this.work = work;
    }

    /** @param taken returns the signal that the work has taken, which is recorded with its result */
    WorkflowStep<T> taking(Supplier<@Nullable ReceivedSignal> taken) {
        signal = taken;
        return this;
    }

    T runOrReplay(@Nullable Consumer<? super T> undo) {
        try {
            return inScope(undo);
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException("step \"" + name + "\" failed: " + e, e);
        }
    }

    /** The scope lasts until the transaction has completed, so that its listeners and entity callbacks have the key of the step. */
    private T inScope(@Nullable Consumer<? super T> undo) throws Exception {
        StepUndo<T> stepUndo = undo == null ? null : new StepUndo<>(steps, workflow, scope, results, undo);
        String stored;
        try {
            stored = Scope.call(scope,
                    () -> steps.step(kind, name, () -> record(undo != null), stepUndo));
        } catch (RejectedException recorded) {
            replayIfOrdered();
            throw recorded;
        }
        replayIfOrdered();
        try {
            if (steps.takesBack()) {
                new StoredStep(stored).requireSameUndoing(name, undo != null);
            }
            return results.read(stored);
        } catch (IllegalStateException e) {
            steps.endWith(e);
            throw e;
        }
    }

    private void replayIfOrdered() {
        if (hasRun && !steps.takesBack() && workflow.ordersReplayAfter(number)) {
            OngoingException replay = new OngoingException();
            steps.endWith(replay);
            throw replay;
        }
    }

    private String record(boolean hasUndo) throws Exception {
        String result = run();
        return StoredStep.of(hasUndo, signal.get(), result).text();
    }

    /** Returns the result as text. */
    private String run() throws Exception {
        hasRun = true;
        try {
            return complete(callWork());
        } catch (RejectedException recorded) {
            scope.sagas().discardDeferred();
            keepPositionIfUsed();
            scope.queries().requireResponses();
            requireNoHiddenWait();
            requireNoSaga(recorded);
            throw recorded;
        } catch (OngoingException commits) {
            keepPositionIfUsed();
            scope.runFinalChecks();
            scope.sagas().submitAtReturn();
            throw commits;
        } catch (Throwable e) {
            scope.sagas().discardDeferred();
            keepPositionIfUsed();
            throw e;
        }
    }

    private String complete(T result) {
        requireNoHiddenWait();
        scope.runFinalChecks();
        steps.flush();
        String text = results.write(result);
        scope.sagas().submitAtReturn();
        return text;
    }

    /** The step runs again, so a key or Saga that it has used keeps its position. */
    private void keepPositionIfUsed() {
        if (scope.hasGivenKey() || !scope.sagas().all().isEmpty()) {
            steps.keepPosition();
        }
    }

    /** The step runs again, until the outcome is known. */
    private void requireNoHiddenWait() {
        String gid = scope.queries().awaited();
        if (gid != null) {
            throw new IllegalStateException("step \"" + name + "\" caught the UnknownOutcomeException of " + gid + ","
                    + " which may still be confirmed. Let the exception propagate so that the step waits");
        }
    }

    private void requireNoSaga(RejectedException rejection) {
        if (!scope.haveOutcome(scope.sagas().submitted(), Outcome.Cancelled.class)) {
            throw new IllegalStateException("step \"" + name + "\" rejects after its Saga has begun, which a rollback"
                    + " does not revert. Start the Saga in a step of its own", rejection);
        }
    }

    /** A step may ask for the outcome of another transaction. */
    private T callWork() throws Exception {
        TraceScope trace = workflow.tracing().step(name, scope);
        try {
            return kind == RecordedSteps.Kind.WORK ? workflow.rejections().translating(work) : work.call();
        } catch (UnknownOutcomeException e) {
            if (scope.hasSent(e.gid())) {
                throw new IllegalStateException("step \"" + name + "\" waits for a message that it sends itself, and"
                        + " that is delivered only after the step. Return the gid, and wait in the next step", e);
            }
            throw new RecordedSteps.RepeatException(new OngoingException(steps.askAgain()));
        } catch (CancelledException e) {
            RejectedException no = new RejectedException(String.valueOf(e.getMessage()));
            no.initCause(e);
            throw no;
        } catch (Throwable e) {
            trace.threw(e);
            throw e;
        } finally {
            trace.close();
        }
    }

    /** Runs or replays a step of the workflow of this thread. */
    public static <T extends @Nullable Object> T inCurrentWorkflow(String name, Class<T> type, Callable<T> work,
            @Nullable Consumer<? super T> undo) {
        return new WorkflowStep<>(RecordedSteps.Kind.WORK, currentSteps(name), currentScope(name), name, type, work)
                .runOrReplay(undo);
    }

    /** See {@link Workflow#patched}. */
    public static boolean isPatched(String patch) {
        String marker = "patch " + WorkflowRules.requireName("patch", patch);
        RecordedSteps steps = currentSteps(marker);
        if (!RecordedSteps.isBetweenSteps()) {
            throw new IllegalStateException(
                    "patched(\"" + patch + "\") is called within a step. Call it before the step");
        }
        BranchScope workflow = currentScope(marker);
        boolean isFirst = !steps.hasReached(marker);
        boolean isPatched = steps.isPatched(marker, workflow.wasReplayedAfter(steps.next() - 1));
        if (isPatched && isFirst) {
            new WorkflowStep<>(RecordedSteps.Kind.MARKER, steps, workflow, marker, Void.class, Outcomes::nothing)
                    .runOrReplay(null);
        }
        return isPatched;
    }

    static RecordedSteps currentSteps(String step) {
        RecordedSteps steps = RecordedSteps.current();
        if (steps == null) {
            throw outsideWorkflow(step);
        }
        return steps;
    }

    static BranchScope currentScope(String step) {
        if (Scope.current() instanceof BranchScope workflow) {
            return workflow;
        }
        throw outsideWorkflow(step);
    }

    private static IllegalStateException outsideWorkflow(String step) {
        return new IllegalStateException(
                "step \"" + step + "\" is called outside a workflow, in an undo, or on a different thread"
                        + " from its action. Call steps from the action of a branch that uses Fence.steps"
                        + " (holdfast.branches.NAME.fence=steps)");
    }
}
