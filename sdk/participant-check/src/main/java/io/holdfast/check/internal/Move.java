package io.holdfast.check.internal;

import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import java.util.Locale;

/** What a call does to a branch. A Saga has an action for the Try, a Compensate for the Cancel, and no Confirm. */
public enum Move {
    TRY(Operation.TRY, Operation.ACTION),
    CONFIRM(Operation.CONFIRM, Operation.CONFIRM),
    CANCEL(Operation.CANCEL, Operation.COMPENSATE);

    private final Operation ofTcc;
    private final Operation ofSaga;

    Move(Operation ofTcc, Operation ofSaga) {
        this.ofTcc = ofTcc;
        this.ofSaga = ofSaga;
    }

    Operation in(Mode mode) {
        return mode == Mode.TCC ? ofTcc : ofSaga;
    }

    /** For the report, for example {@code Confirm}. */
    public String word(Mode mode) {
        String name = in(mode).wireName();
        return name.substring(0, 1).toUpperCase(Locale.ROOT) + name.substring(1);
    }
}
