package io.holdfast.agent.declaration;

import io.holdfast.agent.protocol.Veto;

/** Creating it vetoes the transaction of this thread. */
final class RefusedActionException extends IllegalStateException {

    private static final long serialVersionUID = 1;

    RefusedActionException(String action, String problem) {
        super(Veto.refuse("the action " + action + " " + problem));
    }
}
