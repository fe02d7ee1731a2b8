package io.holdfast.client.internal.outcome;

import io.holdfast.api.OngoingException;
import io.holdfast.api.internal.SignalAddress;
import io.holdfast.fence.internal.workflow.RecordedSteps;

/** Restricts what the current thread may do while it runs a workflow. */
public final class WorkflowRules {

    private WorkflowRules() {
    }

    /** @throws IllegalStateException if this thread runs a workflow, and no step of it */
    public static void requireStep(String what) {
        if (RecordedSteps.isBetweenSteps()) {
            throw new IllegalStateException(
                    what + " between the steps of a workflow, so every replay would repeat it. Move it into a"
                            + " step, and use start() for a Saga");
        }
    }

    /** Ends this run if it is between steps, so that an action which catches the exception of a pending outcome cannot act on it. */
    public static void waitBetweenSteps() {
        RecordedSteps steps = RecordedSteps.current();
        if (steps != null && RecordedSteps.isBetweenSteps() && !steps.takesBack()) {
            steps.endWith(new OngoingException(steps.askAgain()));
        }
    }

    /** @throws IllegalStateException if this thread runs a workflow, also in a step: its database transaction is open */
    public static void refuse(String what) {
        if (RecordedSteps.current() != null) {
            throw new IllegalStateException(
                    what + " cannot begin in a workflow, where a crash would cancel it. Run it in the action of"
                            + " a Saga, and start() that Saga from a step");
        }
    }

    /** @throws IllegalArgumentException unless it is a valid name of a signal or patch */
    public static String requireName(String what, String name) {
        if (name.isBlank() || name.length() > SignalAddress.MAX_NAME_CHARS
                || name.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException("the name of a " + what + " is \"" + name + "\"; allowed: 1 to "
                    + SignalAddress.MAX_NAME_CHARS + " characters, not only blanks, and no control characters");
        }
        return name;
    }
}
