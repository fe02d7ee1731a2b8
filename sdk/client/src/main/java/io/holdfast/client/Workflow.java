package io.holdfast.client;

import io.holdfast.api.OngoingException;
import io.holdfast.api.RejectedException;
import io.holdfast.client.internal.caller.Outcomes;
import io.holdfast.client.internal.participant.BranchScope;
import io.holdfast.client.internal.propagation.Scope;
import io.holdfast.client.internal.workflow.WorkflowStep;
import io.holdfast.fence.Fence;
import io.holdfast.fence.internal.workflow.RecordedSteps;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The steps of a workflow. A workflow is the action of a branch with {@link Fence#steps}. The coordinator calls it again, on any instance,
 * until it has ended. A step that is recorded returns its result instead of running again.
 * <p>
 * Each step runs in a database transaction, together with its record. Between steps the action only decides which one is next, from its input
 * and from the results of earlier ones. It calls them one after the other, on its own thread.
 * <p>
 * A step says no with a {@link RejectedException}. That is recorded too, so the action may catch it and go another way. An
 * {@link OngoingException} says "not yet", and keeps what the step has written. After any other exception the step runs again.
 */
public final class Workflow {

    private Workflow() {
    }

    /**
     * Does a step.
     *
     * @param name shown to people, at most {@value RecordedSteps#MAX_NAME_CHARS} characters. The code has to call the same steps in the same
     *             order until each workflow that has begun with them has ended
     */
    public static void step(String name, Runnable work) {
        record(name, Void.class, returningNothing(work), null);
    }

    /**
     * Does a step that can be taken back.
     *
     * @param undo runs if the workflow says no or is cancelled, after those of later steps, until it has succeeded. It has the same
     *             {@link TransactionContext#key} as the step. It also runs if the step is cancelled while it waits; if the step has written
     *             nothing by then, the writes of the undo are rolled back
     */
    public static void step(String name, Runnable work, Runnable undo) {
        record(name, Void.class, returningNothing(work), nothing -> undo.run());
    }

    /**
     * Does a step that returns something.
     *
     * @param result its type, which JSON can hold: at most {@value RecordedSteps#MAX_RESULT_CHARS} characters
     */
    public static <T extends @Nullable Object> T step(String name, Class<T> result, Callable<T> work) {
        return record(name, result, work, null);
    }

    /**
     * Does a step that returns something and can be taken back.
     *
     * @param undo gets what the step has returned
     */
    public static <T extends @Nullable Object> T step(String name, Class<T> result, Callable<T> work,
            Consumer<? super T> undo) {
        return record(name, result, work, undo);
    }

    private static Callable<Void> returningNothing(Runnable work) {
        return () -> {
            work.run();
            return Outcomes.nothing();
        };
    }

    private static <T extends @Nullable Object> T record(String name, Class<T> type, Callable<T> work,
            @Nullable Consumer<? super T> undo) {
        RecordedSteps steps = RecordedSteps.current();
        if (steps == null || !(Scope.current() instanceof BranchScope workflow)) {
            throw new IllegalStateException(
                    "step \"" + name + "\" is called outside a workflow, in an undo, or on another thread than"
                            + " its action. A workflow is the action of a branch with the fence Fence.steps"
                            + " (holdfast.branches.NAME.fence=steps)");
        }
        WorkflowStep<T> step = new WorkflowStep<>(steps, workflow, name, type, work);
        try {
            return step.runOrReplay(undo);
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException("step \"" + name + "\" has failed: " + e, e);
        }
    }
}
