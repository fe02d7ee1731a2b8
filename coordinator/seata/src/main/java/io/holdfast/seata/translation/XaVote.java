package io.holdfast.seata.translation;

import io.holdfast.core.Branch;
import io.holdfast.core.Payload;
import io.holdfast.seata.codec.BranchStatus;
import io.holdfast.seata.codec.FieldWriter;
import java.util.Arrays;

/**
 * What a client has reported about an XA branch that has nothing to commit, so that phase 2 may find nothing. The vote is stored as the
 * payload, which XA clients ignore.
 */
public enum XaVote {

    /** Phase 2 still runs, because pgjdbc 42.7.10 sends this for a branch that it has prepared. */
    READ_ONLY(BranchStatus.PHASE_ONE_READ_ONLY),
    /** The application has seen the failure, and can still commit its other branches. A rollback still runs, in case of a late prepare. */
    ROLLED_BACK(BranchStatus.PHASE_ONE_FAILED);

    private final BranchStatus status;

    XaVote(BranchStatus status) {
        this.status = status;
    }

    public Payload payload() {
        return Payload.of(new FieldWriter().constant(status).toBytes());
    }

    public boolean isOf(Branch xaBranch) {
        return xaBranch.hasPayload(payload());
    }

    boolean isIn(Payload stored) {
        return Arrays.equals(stored.bytes(), payload().bytes());
    }
}
