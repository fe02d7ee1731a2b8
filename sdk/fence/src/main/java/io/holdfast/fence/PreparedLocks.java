package io.holdfast.fence;

import io.holdfast.api.Operation;
import java.sql.SQLException;

/** The locks of a prepared XA branch behind a data source that may route. For Holdfast's own modules. */
public final class PreparedLocks {

    private PreparedLocks() {
    }

    /**
     * Commits or rolls back ahead of the delivery of a Confirm or Cancel, which then verifies the result. Selecting the route of that delivery
     * may need a connection of the pool, and all of them may be waiting for these locks. Does nothing for other fences and operations.
     */
    public static void release(Fence fence, BranchCall call) throws SQLException {
        if (fence instanceof XaFence xa
                && (call.operation() == Operation.CONFIRM || call.operation() == Operation.CANCEL)) {
            xa.releaseLocks(call);
        }
    }
}
