package io.holdfast.client.internal.participant;

import io.holdfast.api.Operation;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.link.Link;
import io.holdfast.fence.Fence;
import java.time.Duration;

/** Refuses a Compensate whose action the fence may have forgotten, because it would count as empty and revert nothing. Thread-safe. */
record ExpiredActions(Link link, Fence fence) {

    void refuse(BranchRequest request) {
        fence.actionRetention().ifPresent(retention -> refuse(request, retention, "the fence " + fence.kind()));
    }

    /** The same for a store that keeps its own record of an action. */
    void refuseIn(BranchRequest request, Duration retention, String store) {
        if (fence.actionRetention().filter(checked -> checked.compareTo(retention) <= 0).isEmpty()) {
            refuse(request, retention, store);
        }
    }

    private void refuse(BranchRequest request, Duration retention, String store) {
        if (request.operation() == Operation.COMPENSATE && isFromOwnCoordinator(request)
                && new CoordinatorTransactions(link).isOlderThan(request.gid(), retention)) {
            throw new IllegalStateException("the Saga is older than the " + retention.toDays() + " days for"
                    + " which " + store + " retains an action, so it needs manual review. Revert the action"
                    + " of branch " + request.branchId() + " manually, then settle the transaction");
        }
    }

    /** A call over HTTP names no fence, and its participant may have no coordinator to ask. */
    private static boolean isFromOwnCoordinator(BranchRequest request) {
        BranchAddress address = BranchAddress.tryParse(request.address());
        return address != null && address.isFenced();
    }
}
