package io.holdfast.fence.internal.xa;

import io.holdfast.api.Operation;
import io.holdfast.fence.BranchCall;
import io.holdfast.fence.Fence;
import java.sql.SQLException;

/** The locks of a prepared XA branch behind a data source that may route. */
public interface PreparedLocks {

    /** Ends the prepared transaction of a Confirm or Cancel; see {@link #release}. */
    void releaseLocks(BranchCall call) throws SQLException;

    /**
     * Commits or rolls back ahead of the delivery of a Confirm or Cancel, which then verifies the result. Selecting the route of that delivery
     * may need a connection of the pool, and all of them may be waiting for these locks. Does nothing for other fences and operations.
     */
    static void release(Fence fence, BranchCall call) throws SQLException {
        if (fence instanceof PreparedLocks xa
                && (call.operation() == Operation.CONFIRM || call.operation() == Operation.CANCEL)) {
            xa.releaseLocks(call);
        }
    }
}
