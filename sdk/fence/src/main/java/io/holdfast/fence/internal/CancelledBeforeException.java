package io.holdfast.fence.internal;

import io.holdfast.fence.BranchCall;

/** The row of a branch refuses the operation that an application's own transaction has entered. */
final class CancelledBeforeException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    CancelledBeforeException(BranchCall call) {
        super(call.gid() + " is already cancelled");
    }
}
