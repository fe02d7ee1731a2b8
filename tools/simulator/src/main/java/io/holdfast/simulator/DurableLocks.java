package io.holdfast.simulator;

import io.holdfast.api.State;
import io.holdfast.core.Branch;
import io.holdfast.core.Command;
import io.holdfast.core.Core;
import io.holdfast.core.Entry;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Outcome;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import io.holdfast.core.lock.LockHolder;
import io.holdfast.core.lock.RowLocks;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Recomputes the holders and queues of all rows after each durable entry, from the logged requests and the states of their transactions. It
 * does not use the product's lock table or tickets, which would share their bugs.
 */
final class DurableLocks {

    private final ResourceCounts counts;
    /** The unfinished transactions with resources. */
    private final Map<String, Transaction> open = new TreeMap<>();
    /** By gid and branch id. */
    private final Map<List<String>, Claim> claims = new HashMap<>();
    private Map<HotRow, Claim> holders = Map.of();
    private List<Claim> waiting = List.of();
    private long arrivals;

    /** A registration that the core has accepted. */
    private record Claim(long arrival, long sequence, String gid, String branchId, RowLocks locks, List<HotRow> rows,
            long untilMillis) {
        @Override
        public String toString() {
            return gid + "/" + branchId;
        }
    }

    DurableLocks(ResourceCounts counts) {
        this.counts = counts;
    }

    /** Returns whether the entry has changed a transaction with resources. */
    boolean applied(Entry entry, Outcome outcome) {
        for (int i = 0; i < entry.commands().size(); i++) {
            note(entry, entry.commands().get(i), outcome.replies().get(i));
        }
        List<Transaction> changed = outcome.changed().stream().filter(Transaction::hasResources).toList();
        if (!changed.isEmpty()) {
            recompute(entry, changed);
        }
        for (Claim claim : waiting) {
            Violation.unless(claim.untilMillis > entry.nowMillis(), "G3 %s still waits %s ms after its limit", claim,
                    entry.nowMillis() - claim.untilMillis);
        }
        return !changed.isEmpty();
    }

    private void note(Entry entry, Command command, Reply reply) {
        if (command instanceof Command.Boot) {
            counts.addIf(!holders.isEmpty(), ResourceCase.TAKEOVER_WITH_LOCKS);
            counts.addIf(!waiting.isEmpty(), ResourceCase.TAKEOVER_WITH_QUEUE);
        } else if (reply instanceof Reply.LockConflict conflict) {
            counts.add(switch (conflict.cause()) {
                case BUSY -> ResourceCase.REFUSED_BUSY;
                case ROLLBACK -> ResourceCase.REFUSED_ROLLBACK;
                case DEADLOCK -> ResourceCase.REFUSED_DEADLOCK;
            });
        } else if (command instanceof Command.Enlist enlist && reply instanceof Reply.Done done) {
            counts.addIf(!done.changed(), ResourceCase.REPEATED_ENLIST);
            if (done.changed()) {
                String branchId = enlist.branch().branchId();
                RowLocks locks = enlist.resource().locks();
                claims.put(List.of(enlist.gid(), branchId), new Claim(++arrivals, entry.sequence(), enlist.gid(),
                        branchId, locks, HotRow.of(locks), entry.nowMillis() + enlist.waitMillis()));
            }
        }
    }

    private Claim claim(Transaction transaction, String branchId) {
        return Objects.requireNonNull(claims.get(List.of(transaction.gid(), branchId)));
    }

    private void recompute(Entry entry, List<Transaction> changed) {
        Map<String, Transaction> before = new HashMap<>(open);
        for (Transaction now : changed) {
            checkRecordedLocks(now);
            if (now.state().isFinished()) {
                open.remove(now.gid());
            } else {
                open.put(now.gid(), now);
            }
        }
        List<Claim> waited = waiting;
        holders = findHolders();
        waiting = open.values().stream().flatMap(transaction -> transaction.lockRequests().stream()
                .map(request -> claim(transaction, request.branch().branchId()))).toList();
        for (Transaction now : changed) {
            Transaction was = before.get(now.gid());
            for (int i = was == null ? 0 : was.branches().size(); i < now.branches().size(); i++) {
                checkGrant(entry, now, i);
            }
            counts.addIf(was != null && was.state() == State.TRYING
                    && now.terms().kindTerms() instanceof KindTerms.Managed managed && managed.hasExpired()
                    && holders.values().stream().anyMatch(holder -> holder.gid.equals(now.gid())),
                    ResourceCase.DEADLINE_WITH_LOCKS);
        }
        waited.forEach(claim -> countExpiry(entry, claim));
        waiting.forEach(claim -> checkWait(entry, claim));
    }

    /** A lock lasts until the commit, or until its branch is undone. Nothing undoes the branches of a state machine. */
    private static boolean mustHold(Transaction transaction, Branch branch) {
        return transaction.state() == State.TRYING || transaction.state() == State.CANCELLING
                && transaction.terms().kindTerms() instanceof KindTerms.Managed
                && branch.backward() != Branch.Progress.DONE;
    }

    private void checkRecordedLocks(Transaction transaction) {
        for (Branch branch : transaction.branches()) {
            Claim claim = claim(transaction, branch.branchId());
            if (mustHold(transaction, branch)) {
                Violation.unless(branch.locks().equals(claim.locks), "G4 %s has lost its locks", claim);
            } else {
                Violation.unless(branch.locks().rows().isEmpty(), "G3 %s keeps its locks in state %s", claim,
                        transaction.state());
            }
        }
        Violation.unless(transaction.state() == State.TRYING || transaction.lockRequests().isEmpty(),
                "G3 %s waits for locks in state %s", transaction.gid(), transaction.state());
    }

    private Map<HotRow, Claim> findHolders() {
        Map<HotRow, Claim> found = new HashMap<>();
        for (Transaction transaction : open.values()) {
            for (Branch branch : transaction.branches()) {
                Claim claim = claim(transaction, branch.branchId());
                for (HotRow row : mustHold(transaction, branch) ? claim.rows : List.<HotRow>of()) {
                    Claim other = found.putIfAbsent(row, claim);
                    Violation.unless(other == null || other.gid.equals(claim.gid), "G5 %s has two holders: %s and %s",
                            row, other, claim);
                }
            }
        }
        return found;
    }

    /** Only a transaction that already holds a row may pass the requests that wait for it. */
    private void checkGrant(Entry entry, Transaction transaction, int index) {
        Claim granted = claim(transaction, transaction.branches().get(index).branchId());
        counts.addIf(!granted.rows.isEmpty(),
                granted.sequence == entry.sequence() ? ResourceCase.GRANTED_AT_ONCE : ResourceCase.GRANTED_AFTER_WAIT);
        for (HotRow row : granted.rows) {
            List<Claim> passed = predecessors(granted, row);
            if (!passed.isEmpty()) {
                Violation.unless(
                        transaction.branches().subList(0, index).stream()
                                .anyMatch(older -> claim(transaction, older.branchId()).rows.contains(row)),
                        "G3 %s has overtaken %s at %s", granted, passed, row);
                counts.add(ResourceCase.HOLDER_PASSES_QUEUE);
            }
        }
    }

    private List<Claim> predecessors(Claim claim, HotRow row) {
        return waiting.stream().filter(
                other -> other.arrival < claim.arrival && !other.gid.equals(claim.gid) && other.rows.contains(row))
                .toList();
    }

    private void countExpiry(Entry entry, Claim claim) {
        Transaction now = open.get(claim.gid);
        counts.addIf(claim.untilMillis <= entry.nowMillis() && now != null && now.state() == State.TRYING
                && now.branch(claim.branchId) == null, ResourceCase.WAIT_EXPIRED);
    }

    /** A request waits only for a reason, and neither for a rollback nor in a cycle. */
    private void checkWait(Entry entry, Claim claim) {
        boolean isNew = claim.sequence == entry.sequence();
        for (HotRow row : claim.rows) {
            Claim holder = holders.get(row);
            if (holder != null && !holder.gid.equals(claim.gid)) {
                Violation.unless(Objects.requireNonNull(open.get(holder.gid)).state() == State.TRYING,
                        "G3 %s waits for the rollback of %s", claim, holder);
                counts.addIf(isNew && !holder.locks.database().equals(claim.locks.database()),
                        ResourceCase.WAITS_FOR_ALIAS);
            }
        }
        counts.addIf(isNew && claim.rows.stream().anyMatch(row -> !predecessors(claim, row).isEmpty()),
                ResourceCase.QUEUED_BEHIND);
        Set<String> awaited = blockers(claim);
        Violation.unless(!awaited.isEmpty(), "G3 %s waits although its rows are free", claim);
        for (int known = 0; known < awaited.size();) {
            known = awaited.size();
            for (Claim other : waiting) {
                if (awaited.contains(other.gid)) {
                    awaited.addAll(blockers(other));
                }
            }
        }
        Violation.unless(!awaited.contains(claim.gid), "G3 %s waits in a cycle among %s", claim, awaited);
    }

    private Set<String> blockers(Claim claim) {
        Set<String> gids = new TreeSet<>();
        for (HotRow row : claim.rows) {
            Claim holder = holders.get(row);
            if (holder == null || !holder.gid.equals(claim.gid)) {
                if (holder != null) {
                    gids.add(holder.gid);
                }
                predecessors(claim, row).forEach(other -> gids.add(other.gid));
            }
        }
        return gids;
    }

    /** Checks the lock table of a core that has applied all durable entries. The state hash does not cover it. */
    void compare(Core core, String whose) {
        for (HotRow row : HotRow.ALL) {
            Claim holder = holders.get(row);
            List<String> expected = holder == null ? List.of() : List.of(holder.gid);
            List<String> found = core.lockHolders("", HotRow.locks(List.of(row), false)).stream().map(LockHolder::gid)
                    .toList();
            Violation.unless(found.equals(expected), "G4 in %s, %s is held by %s instead of %s", whose, row, found,
                    expected);
        }
        int requests = core.locks(0).waitingRequests();
        Violation.unless(requests == waiting.size(), "G4 in %s, %s requests wait instead of %s", whose, requests,
                waiting.size());
    }
}
