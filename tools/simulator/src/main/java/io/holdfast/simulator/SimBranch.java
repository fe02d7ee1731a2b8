package io.holdfast.simulator;

import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import io.holdfast.api.State;
import io.holdfast.engine.Participants.Result;

/** A participant's side of one branch. */
sealed interface SimBranch permits FencedBranch, MessageBranch, PlainBranch {

    /** Executes one delivery of a call, which may be late or a duplicate. */
    Result deliver(Operation operation);

    /**
     * Checks that its effects match the end of its transaction.
     *
     * @throws Violation if it does not
     */
    void judge(Mode mode, State end);

    /** The amount that its account may hold for good after this end: only after a settlement by hand. */
    long mayHold(Mode mode, State end);

    /** The amount that has to be gone from its account after this end. */
    long mustBeGone(Mode mode, State end);
}
