package io.holdfast.client;

import io.holdfast.api.CancelledException;
import io.holdfast.api.OngoingException;
import io.holdfast.api.RejectedException;
import io.holdfast.api.UnknownOutcomeException;
import io.holdfast.client.StepInputs.Input;
import io.holdfast.fence.RecordedSteps;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One call of {@link Workflow#step}: runs the step and its undo in their scopes, and converts the result. For one thread. */
final class WorkflowStep<T extends @Nullable Object> {

    private final RecordedSteps steps;
    private final BranchScope workflow;
    private final int number;
    private final BranchScope scope;
    private final String name;
    private final Class<T> type;
    private final Callable<T> work;

    WorkflowStep(RecordedSteps steps, BranchScope workflow, String name, Class<T> type, Callable<T> work) {
        this.steps = steps;
        this.workflow = workflow;
        this.number = steps.next();
        this.scope = workflow.step(number);
        this.name = name;
        this.type = type;
        this.work = work;
    }

    /** The scope lasts until the transaction has completed, so that its listeners and entity callbacks have the key of the step. */
    T runOrReplay(@Nullable Consumer<? super T> undo) throws Exception {
        Input input = Input.of(name, work, undo, workflow::isReadByUndo);
        StepInputs inputs = workflow.stepInputs();
        String stored = Scope.call(scope, () -> steps.step(name, () -> {
            inputs.requireConsistent(input);
            String json = run();
            RecordedReads reads = RecordedReads.of(steps.checks().values(scope.sagas().hasStartedOrSent()));
            return input.stored(scope.sagas().notes(reads).stored(json));
        }, undo == null ? null : undoneBy(undo, input)));
        try {
            if (steps.takesBack()) {
                StepInputs.requireSameUndoing(input, stored);
            }
            RecordedReads reads = StepInputs.reads(stored);
            if (!reads.isEmpty()) {
                reads.requireSame(steps.checks().values(true), "step \"" + name + "\" ran");
            }
            inputs.replayed(input, stored);
            if (number == 1) {
                steps.checks().atEnd(inputs::requireLastStepDone);
            }
            T result = read(stored);
            DetachedResult detached = new DetachedResult(name, result, () -> read(stored), false);
            if (detached.isPossible()) {
                steps.checks().atEnd(() -> detached.requireSaved(steps));
                steps.checks().beforeMerge(entity -> detached.requireNoStaleCopy(entity, steps));
            }
            return result;
        } catch (IllegalStateException e) {
            steps.endWith(e);
            throw e;
        }
    }

    /** The step runs again, so a key or Saga that it has used keeps its position. */
    private void keepPositionIfUsed() {
        if (scope.hasGivenKey() || scope.sagas().hasStarted()) {
            steps.keepPosition();
        }
    }

    private void requireNoFaultBefore(RejectedException rejection) {
        keepPositionIfUsed();
        scope.requireNoFaultBefore(rejection);
    }

    /** Returns the result as JSON. A result that a later run could not restore is refused in this one. */
    private String run() throws Exception {
        CapturedState variables = new CapturedState(work, workflow.participant(), steps);
        ThreadLocalValues threadLocals = new ThreadLocalValues(workflow.threadLocals());
        T result;
        try {
            result = callWork();
        } catch (RejectedException recorded) {
            requireUnchanged(threadLocals);
            requireNoFaultBefore(recorded);
            requireUnchanged(variables, "step");
            requireNoHiddenWait();
            requireNoSaga(recorded);
            requireNoSkippedSaga();
            throw recorded;
        } catch (Throwable e) {
            threadLocals.revert();
            keepPositionIfUsed();
            if (e instanceof OngoingException) {
                scope.runFinalChecks();
                requireUnchanged(variables, "step");
                requireNoSkippedSaga();
                if (!steps.takesBack()) {
                    steps.checks().verifyStep();
                }
            }
            throw e;
        }
        requireUnchanged(threadLocals);
        requireNoHiddenWait();
        scope.runFinalChecks();
        steps.flush();
        requireUnchanged(variables, "step");
        requireNoSkippedSaga();
        verifyReads();
        try {
            // No text at all means a step without a result.
            return result == null && type != Void.class
                    ? "null"
                    : new String(Payloads.snapshot(result, type).json(), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw unreadable(e);
        }
    }

    /**
     * A compensation finishes an interrupted step. If that changes what the workflow reads, no replay would reach its undo, so the step is
     * rolled back and cancelled like a waiting one. That is not possible if the undo needs its result or its Saga.
     */
    private void verifyReads() {
        if (!steps.takesBack()) {
            steps.checks().verifyStep();
        } else if (type == Void.class && !scope.sagas().hasStarted()) {
            try {
                steps.checks().verifyStep();
            } catch (IllegalStateException changed) {
                throw new RecordedSteps.RepeatException(new OngoingException(steps.askAgain()));
            }
        }
    }

    private void requireUnchanged(CapturedState variables, String subject) {
        Object changed = variables.changed();
        if (changed != null) {
            throw new IllegalStateException(subject + " \"" + name + "\" changes a variable or object of its workflow ("
                    + simpleName(changed)
                    + "). A later run skips the step, and would not see the"
                    + " change. Load or create the object in the step, and return what later steps need");
        }
    }

    /** An undo sees the last values of what it has captured. */
    private void requireNotOverwritten(@Nullable CapturedState atStep) {
        Object overwritten = atStep == null
                ? null
                : atStep.overwritten(new CapturedState(work, workflow.participant(), steps));
        if (overwritten != null) {
            throw new IllegalStateException("the undo of step \"" + name + "\" has captured a variable or object ("
                    + simpleName(overwritten) + ") that has changed since the step, and could revert another value."
                    + " Copy what it needs into constants before the step");
        }
    }

    private static String simpleName(Object value) {
        if (value.getClass().getName().startsWith("kotlin.jvm.internal.Ref$")) {
            return "a local var";
        }
        if (value.getClass().getName().startsWith("com.baomidou.mybatisplus.core.conditions.")) {
            return "a wrapper of MyBatis-Plus";
        }
        return value.getClass().isArray()
                ? "an array"
                : value.getClass().getName().replaceFirst(".*[.$](?=\\p{L})", "");
    }

    private void requireUnchanged(ThreadLocalValues threadLocals) {
        if (threadLocals.revert()) {
            throw new IllegalStateException("step \"" + name + "\" leaves a thread-local changed. A later run skips the"
                    + " step, and would not see the change. Restore it in a finally block, and return what later steps"
                    + " need. If none needs it, set holdfast.branches.NAME.thread-locals=ignore");
        }
    }

    /** The step runs again, until the outcome is known. */
    private void requireNoHiddenWait() {
        String gid = scope.sagas().pending();
        if (gid != null) {
            throw new IllegalStateException("step \"" + name + "\" has caught the UnknownOutcomeException of " + gid
                    + ", which may still be confirmed. Let that exception leave the step, so that it waits");
        }
    }

    private void requireNoSaga(RejectedException rejection) {
        if (!scope.sagas().areCancelled()) {
            throw new IllegalStateException("step \"" + name + "\" rejects after it has started a Saga, which its"
                    + " rollback does not revert. Start the Saga in a step of its own", rejection);
        }
    }

    private void requireNoSkippedSaga() {
        String skipped = steps.mayRepeatLostRun() ? scope.skippedSaga() : null;
        if (skipped != null) {
            throw new IllegalStateException("an earlier run of step \"" + name + "\" has started Saga " + skipped
                    + ", and this run takes another path although that Saga is not cancelled. Decide in one step, and"
                    + " start the Saga in the next one, without a condition. If it is meant so, name the Saga with gid(...)");
        }
    }

    /** A step may ask for the outcome of another transaction. */
    private T callWork() throws Exception {
        try {
            return work.call();
        } catch (UnknownOutcomeException e) {
            if (scope.hasSent(e.gid())) {
                throw new IllegalStateException("step \"" + name + "\" waits for a message that it sends itself, and"
                        + " would send it again in each run. Return the gid, and wait in the next step", e);
            }
            throw new RecordedSteps.RepeatException(new OngoingException(steps.askAgain()));
        } catch (CancelledException e) {
            RejectedException no = new RejectedException(String.valueOf(e.getMessage()));
            no.initCause(e);
            throw no;
        }
    }

    @SuppressWarnings({"unchecked", "NullAway"}) // a step that returns null has a type that allows it
    private T read(String result) {
        if (type != Void.class && StepInputs.hadNoResult(result)) {
            throw new IllegalStateException(
                    "step \"" + name + "\" had no result when it ran, and has one in this code. It"
                            + " waits for an instance with the former code. Give a changed workflow another branch");
        }
        try {
            return (T) Payloads.read(StepInputs.json(result).getBytes(StandardCharsets.UTF_8), Payloads.type(type));
        } catch (IllegalArgumentException e) {
            throw unreadable(e);
        }
    }

    private IllegalStateException unreadable(IllegalArgumentException cause) {
        return new IllegalStateException("the result of step \"" + name + "\" cannot be read: " + cause.getMessage()
                + (type.getTypeParameters().length > 0 ? ". Wrap a generic type in a record" : ""),
                cause);
    }

    private void accept(Consumer<? super T> undo, T result) {
        try {
            undo.accept(result);
        } catch (NullPointerException e) {
            throw result != null || type == Void.class
                    ? e
                    : new IllegalStateException(
                            "step \"" + name + "\" has returned null, which its undo does not accept."
                                    + " Deploy an undo that does",
                            e);
        }
    }

    private RecordedSteps.Undo undoneBy(Consumer<? super T> undo, Input input) {
        BranchScope ofUndo = workflow.undo(number);
        Tenants.Restorer tenant = Tenants.current();
        StepInputs inputs = workflow.stepInputs();
        CapturedState atStep = steps.collectsUndos() ? new CapturedState(undo, workflow.participant(), steps) : null;
        return new RecordedSteps.Undo() {
            private boolean hasChangedEntity;

            @Override
            public boolean takesEntity() {
                return Fingerprint.isEntity(type);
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
                requireNotOverwritten(atStep);
                ofUndo.sagas().undoing(inputs.unconfirmedSagas(result));
                runIn(ofUndo, result);
            }

            private void runIn(BranchScope undoScope, String result) throws Exception {
                Scope.call(undoScope, () -> {
                    CapturedState variables = new CapturedState(undo, workflow.participant(), steps);
                    T argument = read(result);
                    accept(undo, argument);
                    undoScope.runFinalChecks();
                    undoScope.sagas().requireNoUndecided();
                    new DetachedResult(name, argument, () -> read(result), true).requireSaved(steps);
                    hasChangedEntity = takesEntity() && !PayloadComparison.isExact(read(result), argument);
                    requireUnchanged(variables, "the undo of step");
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
                return type != Void.class;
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
        };
    }
}
