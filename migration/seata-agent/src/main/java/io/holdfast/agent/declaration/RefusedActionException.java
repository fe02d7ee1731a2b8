package io.holdfast.agent.declaration;

import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;

/** Creating it vetoes the transaction of this thread. */
final class RefusedActionException extends IllegalStateException {

    private static final long serialVersionUID = 1;

    RefusedActionException(String action, String problem) {
        super(Veto.refuse("the action " + action + " " + problem));
    }

    static void throwUnless(Waiver waiver, String action, String problem) {
        if (!waiver.lists(action)) {
            throw new RefusedActionException(action,
                    problem + ". If this is safe, list the action in " + waiver.property());
        }
    }
}
