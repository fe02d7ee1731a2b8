package io.holdfast.client.internal.workflow;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.OngoingException;
import io.holdfast.client.internal.link.Link;
import io.holdfast.client.internal.link.ReceivedSignal;
import io.holdfast.client.internal.link.RefusedException;
import io.holdfast.client.internal.link.WaitStatus;
import io.holdfast.client.internal.link.WorkflowWait;
import io.holdfast.client.internal.outcome.WorkflowRules;
import io.holdfast.client.internal.participant.BranchScope;
import io.holdfast.client.internal.payload.Payloads;
import io.holdfast.fence.internal.workflow.RecordedSteps;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The steps in which a workflow waits. The coordinator decides how a wait ends, and the step records that. It asks under the lock of the
 * workflow, so that no other run records a signal which this one returns as unreadable.
 */
public final class Waits {

    private static final Logger LOG = LoggerFactory.getLogger(Waits.class);
    /** Applies only if the wait ends before the coordinator has stopped calling the workflow. */
    private static final Duration AT_ONCE = Duration.ofMillis(1);

    private final Link link;
    private final WorkflowWait wait;
    private @Nullable ReceivedSignal taken;

    private Waits(Link link, WorkflowWait wait) {
        this.link = link;
        this.wait = wait;
    }

    /** Returns null after the timeout. */
    public static <T> @Nullable T forValue(String name, Class<T> type, Duration timeout) {
        @SuppressWarnings("NullAway") // it does not infer the type argument
        T value = step(WorkflowRules.requireName("signal", name), type, timeout, waits -> waits.receive(type));
        return value;
    }

    public static boolean forSignal(String name, Duration timeout) {
        return step(WorkflowRules.requireName("signal", name), Boolean.class, timeout, Waits::isSignalled);
    }

    public static void sleep(Duration duration) {
        step("", Boolean.class, duration, Waits::isSignalled);
    }

    private static <T extends @Nullable Object> T step(String signal, Class<T> type, Duration timeout,
            Function<Waits, T> work) {
        String name = signal.isEmpty() ? "sleep" : "await " + signal;
        RecordedSteps steps = WorkflowStep.currentSteps(name);
        BranchScope workflow = WorkflowStep.currentScope(name);
        Waits waits = new Waits(workflow.link(),
                new WorkflowWait(workflow.gid(), workflow.branch(), steps.next(), signal, Link.delayOf(timeout), ""));
        return new WorkflowStep<>(RecordedSteps.Kind.WAIT, steps, workflow, name, type, () -> work.apply(waits))
                .taking(() -> waits.taken).runOrReplay(null);
    }

    private boolean isSignalled() {
        return ask(wait) instanceof WaitStatus.Signalled;
    }

    private <T> @Nullable T receive(Class<T> type) {
        Set<String> unreadable = new HashSet<>();
        WaitStatus status = ask(wait);
        while (status instanceof WaitStatus.Signalled signal) {
            try {
                return read(signal.payload(), type);
            } catch (IllegalArgumentException e) {
                String problem = "signal " + wait.name() + " with the id " + signal.id() + " is not a valid "
                        + type.getSimpleName();
                if (!unreadable.add(signal.id())) {
                    // The cause quotes the value, which viewers of the coordinator may not see.
                    throw new IllegalStateException(problem + "; see the log of the service. Send a correct signal with"
                            + " another id, or deploy code that accepts this one", e);
                }
                status = ask(wait.returning(signal.id()));
                if (status instanceof WaitStatus.Signalled next && !unreadable.contains(next.id())) {
                    LOG.warn("Workflow {} takes the next signal first, because {}", wait.gid(), problem, e);
                }
            }
        }
        return null;
    }

    @SuppressWarnings("unchecked") // Class.cast refuses primitive types
    private static <T> T read(byte[] payload, Class<T> type) {
        Object value = Payloads.read(payload, Payloads.type(type));
        if (value == null) {
            throw new IllegalArgumentException("it has no value");
        }
        // The step has to be able to record it.
        var unused = Payloads.snapshot(value, type);
        return (T) value;
    }

    /** @throws OngoingException if the wait continues, or another run or a cancellation has overtaken this one */
    private WaitStatus ask(WorkflowWait request) {
        WaitStatus status;
        try {
            status = link.awaitSignal(request);
        } catch (RefusedException e) {
            if (e.code() == ErrorCode.WRONG_STATE) {
                throw new OngoingException();
            }
            throw new IllegalStateException("the workflow cannot wait: " + e.getMessage(), e);
        }
        if (status instanceof WaitStatus.Suspended) {
            throw new OngoingException(AT_ONCE);
        }
        taken = status instanceof WaitStatus.Signalled signal ? new ReceivedSignal(wait.name(), signal.id()) : null;
        return status;
    }
}
