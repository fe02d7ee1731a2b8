package io.holdfast.fence.internal.workflow;

import java.util.Locale;

/** The state of a workflow, or of one of its steps, as stored. The column names are stored: never rename one. */
enum StepState {
    /** The workflow has begun. */
    RUNNING,
    ENDED,
    /** The steps of the workflow are taken back. No further step begins. */
    CANCELLING,
    CANCELLED,

    /** The step may have run. Only steps that can be taken back have this state. */
    BEGUN,
    DONE,
    /** The step has said no, and has written nothing. */
    REFUSED,
    TAKEN_BACK;

    private final String column = name().toLowerCase(Locale.ROOT);

    /** The value of column {@code state}. */
    String column() {
        return column;
    }

    static StepState ofColumn(String column) {
        for (StepState state : values()) {
            if (state.column.equals(column)) {
                return state;
            }
        }
        throw new IllegalStateException("step with unknown state \"" + column + "\": written by a newer version?");
    }
}
