package io.holdfast.client.internal.workflow;

import io.holdfast.client.internal.caller.Fingerprint;
import io.holdfast.client.internal.participant.BranchScope;
import io.holdfast.client.internal.payload.PayloadComparison;
import io.holdfast.client.internal.propagation.Scope;
import io.holdfast.client.internal.propagation.Tenants;
import io.holdfast.client.internal.trace.TraceScope;
import io.holdfast.client.internal.workflow.StepInputs.Input;
import io.holdfast.fence.internal.workflow.RecordedSteps;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The undo of a {@link WorkflowStep}, with the tenant and the values that its step has had. For one thread. */
final class StepUndo<T extends @Nullable Object> implements RecordedSteps.Undo {

    private final RecordedSteps steps;
    private final BranchScope workflow;
    private final StepInputs inputs;
    private final int number;
    private final BranchScope scope;
    private final BranchScope ofUndo;
    private final StepResults<T> results;
    private final Input input;
    private final Consumer<? super T> undo;
    private final Supplier<StepVariables> variablesOfStep;
    private final Tenants.Restorer tenant = Tenants.current();
    /** Null unless this run compensates the workflow. */
    private final @Nullable StepVariables atStep;
    private boolean hasChangedEntity;

    /**
     * Called before the step runs or is replayed.
     *
     * @param scope that of the step
     */
    StepUndo(RecordedSteps steps, BranchScope workflow, BranchScope scope, StepResults<T> results, Input input,
            Consumer<? super T> undo, Supplier<StepVariables> variablesOfStep) {
        this.steps = steps;
        this.workflow = workflow;
        this.inputs = workflow.stepInputs();
        this.number = steps.next();
        this.scope = scope;
        this.ofUndo = workflow.undo(number);
        this.results = results;
        this.input = input;
        this.undo = undo;
        this.variablesOfStep = variablesOfStep;
        this.atStep = steps.collectsUndos() ? variables() : null;
    }

    private StepVariables variables() {
        return new StepVariables(new CapturedState(undo, workflow.participant(), steps));
    }

    @Override
    public boolean takesEntity() {
        return Fingerprint.isEntity(results.type());
    }

    @Override
    public boolean hasChangedEntity() {
        return hasChangedEntity;
    }

    @Override
    public void enclose(Callable<?> transactions) throws Exception {
        tenant.call(() -> Scope.call(ofUndo, transactions::call));
    }

    @Override
    public void run(String result) throws Exception {
        StepInputs.requireSameUndo(input, result);
        if (atStep != null) {
            atStep.requireNotOverwritten(input.name(), variablesOfStep.get());
        }
        ofUndo.sagas().undoing(inputs.unconfirmedSagas(result));
        runIn(ofUndo, result);
    }

    private void runIn(BranchScope undoScope, String result) throws Exception {
        Scope.call(undoScope, () -> {
            StepVariables variables = variables();
            T argument = results.read(result);
            accept(argument);
            undoScope.runFinalChecks();
            undoScope.sagas().requireNoUndecided();
            new DetachedResult(input.name(), argument, () -> results.read(result), true).requireSaved(steps);
            hasChangedEntity = takesEntity() && !PayloadComparison.isExact(results.read(result), argument);
            variables.requireUnchanged("the undo of step", input.name());
            return number;
        });
    }

    @Override
    public void runEmpty() throws Exception {
        try {
            runIn(workflow.emptyUndo(number), "");
        } catch (BranchScope.NothingToUndoException ended) {
            // The step has started no transaction that this one could compensate.
        }
    }

    @Override
    public boolean needsResult() {
        return results.type() != Void.class;
    }

    @Override
    public void resume(List<String> gids) {
        scope.resumeWith(gids);
    }

    @Override
    public List<String> startedTransactions() {
        return scope.sagas().started();
    }

    @Override
    public boolean areEarlierTransactionsCancelled() {
        return scope.sagas().hasEarlier() && scope.sagas().areCancelled() && scope.skippedSaga() == null;
    }

    @Override
    public boolean awaitsOwnTransaction() {
        // A run that was rolled back may have started one that this run has not reached.
        return !scope.sagas().areConfirmed() || inputs.isWithoutUndo(scope.sagas().pending())
                || steps.mayRepeatLostRun() && scope.skippedSaga() != null;
    }

    private void accept(T result) {
        TraceScope trace = workflow.tracing().undo(input.name(), ofUndo);
        try {
            undo.accept(result);
        } catch (NullPointerException e) {
            trace.threw(e);
            throw result != null || !needsResult()
                    ? e
                    : new IllegalStateException(
                            "step \"" + input.name() + "\" has returned null, which its undo does not accept."
                                    + " Deploy an undo that does",
                            e);
        } catch (Throwable e) {
            if (!(e instanceof BranchScope.NothingToUndoException)) {
                trace.threw(e);
            }
            throw e;
        } finally {
            trace.close();
        }
    }
}
