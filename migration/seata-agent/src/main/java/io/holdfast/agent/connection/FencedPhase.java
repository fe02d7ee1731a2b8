package io.holdfast.agent.connection;

import io.holdfast.agent.handoff.Submitter;
import io.holdfast.agent.setting.Waiver;

/** The kind of method that runs within a fence. */
enum FencedPhase {

    TRY("the Try", Submitter.FENCED_TRY, Waiver.EMPTY_TRY),
    CONFIRM("the phase 2", Submitter.FENCED_PHASE_TWO, Waiver.EMPTY_CONFIRM),
    CANCEL("the phase 2", Submitter.FENCED_PHASE_TWO, Waiver.EMPTY_CANCEL),
    STEP("the work", Submitter.SAGA_STEP, Waiver.EMPTY_TRY),
    COMPENSATION("the compensation", Submitter.SAGA_STEP, Waiver.EMPTY_CANCEL);

    final Submitter submitter;
    /** Lists the methods that may succeed without a write. */
    final Waiver emptiness;
    private final String text;

    FencedPhase(String text, Submitter submitter, Waiver emptiness) {
        this.text = text;
        this.submitter = submitter;
        this.emptiness = emptiness;
    }

    /** Whether it completes or undoes earlier work, and thus cannot decline. */
    boolean isSecond() {
        return this != TRY && this != STEP;
    }

    boolean isOfSaga() {
        return this == STEP || this == COMPENSATION;
    }

    /** Such as {@code the Try of stock}. */
    String describe(String name) {
        return text + " of " + name;
    }

    /** Such as {@code the action stock}. */
    String describeOwner(String name) {
        return (isOfSaga() ? "the step " : "the action ") + name;
    }
}
