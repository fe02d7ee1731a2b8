package io.holdfast.simulator;

import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import io.holdfast.api.State;
import io.holdfast.engine.Participants.Result;
import java.util.function.BooleanSupplier;

/** A participant's side of one action of a message. It has no Try and nothing to take back. */
final class MessageBranch implements SimBranch {

    private final String name;
    /** Whether the actions before it have arrived. */
    private final BooleanSupplier isNext;
    private boolean arrived;

    MessageBranch(String name, BooleanSupplier isNext) {
        this.name = name;
        this.isNext = isNext;
    }

    boolean hasArrived() {
        return arrived;
    }

    @Override
    public Result deliver(Operation operation) {
        Violation.unless(operation == Operation.CONFIRM, "G2 %s is an action of a message and gets %s", name,
                operation);
        Violation.unless(isNext.getAsBoolean(), "G8 %s is sent before the action that it follows", name);
        boolean again = arrived;
        arrived = true;
        return new Result.Success(again);
    }

    @Override
    public void judge(Mode mode, State end) {
        Violation.unless(end != State.CONFIRMED || arrived, "G3 %s: the message was sent, and never arrived here",
                name);
        Violation.unless(end != State.CANCELLED || !arrived, "G2 %s: the message was aborted, and arrived here", name);
    }

    @Override
    public long mayHold(Mode mode, State end) {
        return 0;
    }

    @Override
    public long mustBeGone(Mode mode, State end) {
        return 0;
    }
}
