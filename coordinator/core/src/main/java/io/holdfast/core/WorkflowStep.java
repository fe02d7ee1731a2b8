package io.holdfast.core;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The recorded outcome of one phase of a workflow step. Id and phase identify it.
 *
 * @param id chosen by the workflow; may be empty
 */
public record WorkflowStep(String id, Phase phase, boolean succeeded) {

    /** The part of a step that has run. */
    public enum Phase {
        /** The step itself. */
        ACTION,
        /** The business logic of an XA step, before its database prepares. */
        BUSINESS,
        /** Completes the step after the workflow has succeeded. */
        COMMIT,
        /** Compensates the step after the workflow has failed. */
        ROLLBACK;

        /** Whether it completes or compensates earlier work. */
        public boolean isPhaseTwo() {
            return this == COMMIT || this == ROLLBACK;
        }

        public String wireName() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Id and phase as one text, which is unique within the workflow. */
    public String name() {
        return id + "-" + phase.wireName();
    }

    /** The branch that records this phase of this step; null for none. Earlier rules stored conflicting records too: the first counts. */
    public @Nullable Branch recordIn(Transaction workflow) {
        for (Branch branch : workflow.branches()) {
            WorkflowStep step = branch.step();
            if (step != null && step.phase == phase && step.id.equals(id)) {
                return branch;
            }
        }
        return null;
    }
}
