package io.holdfast.cli.reconcile;

import io.holdfast.fence.internal.BranchState;
import java.time.Duration;

/** A branch that, according to its database, still needs a call. */
record OpenRow(String gid, String branchId, BranchState state, Duration age) {

    /** Equal in two scans if the row has not advanced. */
    OpenRow withoutAge() {
        return new OpenRow(gid, branchId, state, Duration.ZERO);
    }
}
