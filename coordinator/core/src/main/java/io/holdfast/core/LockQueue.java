package io.holdfast.core;

import io.holdfast.api.State;
import io.holdfast.core.lock.LockHolder;
import io.holdfast.core.lock.LockTable;
import io.holdfast.core.lock.RowLocks;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Grants row locks in the order of arrival. A request never waits for a transaction that is rolling back, because its client has already
 * changed the row and keeps the database lock that the rollback needs. Nor does it wait in a cycle.
 */
final class LockQueue {

    /** Each one has a thread and a database connection in its client. */
    private static final int MAX_WAITING_PER_TRANSACTION = 64;

    private final TransactionTable ledger;
    private final LockTable table;
    private final SharedTexts texts = new SharedTexts();

    LockQueue(TransactionTable ledger) {
        this.ledger = ledger;
        this.table = ledger.locks.table;
    }

    /** Adds the branch, queues it, or refuses it. */
    Reply admit(Live live, Command.Enlist enlist) {
        RowLocks locks = enlist.resource().locks();
        LockTable.Waiter request = new LockTable.Waiter(table.nextTicket(), enlist.gid(), locks);
        Set<String> blockers = locks.rows().isEmpty() ? Set.of() : table.blockers(request);
        Draft draft = ledger.draft(live);
        if (blockers.isEmpty()) {
            add(draft, enlist.branch(), enlist.resource());
        } else {
            String rollingBack = holderInRollback(request);
            if (rollingBack != null) {
                return new Reply.LockConflict(rollingBack, Reply.LockConflict.Cause.ROLLBACK);
            }
            String first = blockers.iterator().next();
            if (enlist.waitMillis() <= 0 || !(draft.terms.kindTerms() instanceof KindTerms.Managed managed)
                    || managed.waiting().size() >= MAX_WAITING_PER_TRANSACTION) {
                return new Reply.LockConflict(first, Reply.LockConflict.Cause.BUSY);
            }
            if (table.anyWaitsFor(blockers, enlist.gid())) {
                return new Reply.LockConflict(first, Reply.LockConflict.Cause.DEADLOCK);
            }
            List<LockRequest> waiting = new ArrayList<>(managed.waiting());
            waiting.add(new LockRequest(request.ticket(), ledger.nowMillis() + enlist.waitMillis(), enlist.branch(),
                    enlist.resource()));
            draft.terms = draft.terms.with(managed.withWaiting(waiting));
        }
        ledger.commit(live, draft);
        return new Reply.Done(live.now, true);
    }

    private void add(Draft draft, BranchSpec spec, Resource resource) {
        int index = draft.branchCount();
        if (spec.payload().sizeBytes() > 0) {
            ledger.changes.keep(
                    new Outcome.StoredPayload(draft.terms.gid(), index, Outcome.PayloadKind.PAYLOAD, spec.payload()));
        }
        draft.addBranches(List.of(spec), false, texts);
        draft.replaceBranch(index, draft.branch(index).withResource(resource));
        draft.progress();
    }

    private @Nullable String holderInRollback(LockTable.Waiter request) {
        for (LockHolder holder : table.holders(request.gid(), request.locks())) {
            if (Objects.requireNonNull(ledger.live(holder.gid())).now.state() == State.CANCELLING) {
                return holder.gid();
            }
        }
        return null;
    }

    /** Grants or drops the requests whose rows have changed. Called after every command and timer. */
    void settle() {
        for (LockTable.Waiter waiter = table.nextAffected(); waiter != null; waiter = table.nextAffected()) {
            boolean isFree = table.blockers(waiter).isEmpty();
            if (isFree || holderInRollback(waiter) != null) {
                leaveQueue(waiter, isFree);
            }
        }
    }

    private void leaveQueue(LockTable.Waiter waiter, boolean isGranted) {
        Live live = Objects.requireNonNull(ledger.live(waiter.gid()));
        Draft draft = ledger.draft(live);
        List<LockRequest> remaining = new ArrayList<>();
        for (LockRequest request : live.now.lockRequests()) {
            if (request.ticket() != waiter.ticket()) {
                remaining.add(request);
            } else if (isGranted) {
                add(draft, request.branch(), request.resource());
            }
        }
        draft.terms = draft.terms.with(((KindTerms.Managed) draft.terms.kindTerms()).withWaiting(remaining));
        ledger.commit(live, draft);
    }

    /** Drops the requests whose wait has ended. */
    static void expire(Draft draft, long nowMillis) {
        if (draft.terms.kindTerms() instanceof KindTerms.Managed managed) {
            draft.terms = draft.terms.with(managed.withWaiting(
                    managed.waiting().stream().filter(request -> request.untilMillis() > nowMillis).toList()));
        }
    }
}
