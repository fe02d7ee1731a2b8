package io.holdfast.core;

import io.holdfast.api.State;
import io.holdfast.core.lock.LockTable;
import io.holdfast.core.lock.RowLocks;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Keeps the {@link LockTable} equal to the locks and requests that the transactions contain. Owned by the core. */
final class LockIndex {

    final LockTable table = new LockTable();
    /** The transactions that hold or wait for locks, by ordinal. */
    private final TreeMap<Long, Live> involved = new TreeMap<>();

    /** @param before null for a transaction that is restored */
    void update(@Nullable Transaction before, Live live) {
        Transaction now = live.now;
        if (!(now.terms().kindTerms() instanceof KindTerms.OfResources)) {
            return;
        }
        updateQueues(now.gid(), before == null ? List.of() : before.lockRequests(), now.lockRequests());
        boolean startsRollback = now.state() == State.CANCELLING && before != null && before.state() == State.TRYING;
        boolean isInvolved = !now.lockRequests().isEmpty();
        for (int i = 0; i < now.branches().size(); i++) {
            RowLocks had = before == null || i >= before.branches().size()
                    ? RowLocks.NONE
                    : before.branches().get(i).locks();
            RowLocks has = now.branches().get(i).locks();
            // A branch gets its locks once and releases them together, so their number tells.
            if (had.rows().size() != has.rows().size()) {
                table.release(had);
                table.hold(now.gid(), has);
            } else if (startsRollback) {
                table.notifyWaiters(has);
            }
            isInvolved |= !has.rows().isEmpty();
        }
        if (isInvolved) {
            involved.put(live.ordinal, live);
        } else {
            involved.remove(live.ordinal);
        }
    }

    private void updateQueues(String gid, List<LockRequest> before, List<LockRequest> now) {
        for (LockRequest request : before) {
            if (lacks(now, request)) {
                table.dequeue(request.ticket());
            }
        }
        for (LockRequest request : now) {
            if (lacks(before, request)) {
                table.enqueue(new LockTable.Waiter(request.ticket(), gid, request.resource().locks()));
            }
        }
    }

    private static boolean lacks(List<LockRequest> requests, LockRequest request) {
        return requests.stream().noneMatch(each -> each.ticket() == request.ticket());
    }

    LockSummary summary(int most) {
        return new LockSummary(involved.values().stream().limit(most).map(live -> live.now).toList(), involved.size(),
                table.lockedRows(), table.waitingRequests());
    }
}
