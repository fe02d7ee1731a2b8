package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Seata;

/** How the statements of a thread take part in global transactions. */
enum Participation {

    NONE,
    /** Includes {@code @GlobalLock}. */
    AT,
    XA,
    /** A TCC or Saga action, its phase 2, or a state of a state machine. */
    ACTION;

    static Participation current() {
        Seata.Mode mode = Seata.mode();
        if (mode == Seata.Mode.XA) {
            return XA;
        }
        if (mode == Seata.Mode.AT || Seata.requiresGlobalLock()) {
            return AT;
        }
        return mode != Seata.Mode.NONE || PhaseTwo.current().isPresent() || RunningState.xid().isPresent()
                ? ACTION
                : NONE;
    }
}
