package io.holdfast.core.lock;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * An index of the locks that transactions hold and wait for. It is derived from the transactions, so snapshots do not contain it. No result
 * depends on the iteration order of a hash table. Not thread-safe.
 */
public final class LockTable {

    /** A request in the queues of its rows. A lower ticket has arrived earlier. */
    public record Waiter(long ticket, String gid, RowLocks locks) {}

    /** @param branches how many branches of the transaction have locked the row */
    private record Holding(String gid, int branches) {}

    private final Map<RowId, Holding> held = new HashMap<>();
    private final Map<RowId, TreeSet<Long>> queues = new HashMap<>();
    private final TreeMap<Long, Waiter> waiters = new TreeMap<>();
    private final Map<String, List<Waiter>> waitersByGid = new HashMap<>();
    /** The tickets whose rows have changed since they were last examined. */
    private final TreeSet<Long> affected = new TreeSet<>();

    /** @throws IllegalStateException if another transaction holds one of the rows */
    public void hold(String gid, RowLocks locks) {
        for (Row row : locks.rows()) {
            held.merge(new RowId(locks.database(), row), new Holding(gid, 1), (known, added) -> {
                if (!known.gid().equals(gid)) {
                    throw new IllegalStateException(
                            "invariant broken: " + gid + " and " + known.gid() + " would both hold " + row);
                }
                return new Holding(gid, known.branches() + 1);
            });
        }
    }

    /** A row stays locked while another branch of the same transaction holds it. */
    public void release(RowLocks locks) {
        for (Row row : locks.rows()) {
            held.computeIfPresent(new RowId(locks.database(), row),
                    (id, known) -> known.branches() == 1 ? null : new Holding(known.gid(), known.branches() - 1));
        }
        notifyWaiters(locks);
    }

    /** Makes {@link #nextAffected} return the requests that wait for these rows. */
    public void notifyWaiters(RowLocks locks) {
        if (!waiters.isEmpty()) {
            for (Row row : locks.rows()) {
                TreeSet<Long> queue = queues.get(new RowId(locks.database(), row));
                if (queue != null) {
                    affected.addAll(queue);
                }
            }
        }
    }

    /** The ticket of a request that arrives now. */
    public long nextTicket() {
        return waiters.isEmpty() ? 1 : waiters.lastKey() + 1;
    }

    public void enqueue(Waiter waiter) {
        waiters.put(waiter.ticket(), waiter);
        waitersByGid.computeIfAbsent(waiter.gid(), gid -> new ArrayList<>(1)).add(waiter);
        for (RowId row : waiter.locks().conflicting()) {
            queues.computeIfAbsent(row, id -> new TreeSet<>()).add(waiter.ticket());
        }
    }

    public void dequeue(long ticket) {
        Waiter waiter = Objects.requireNonNull(waiters.remove(ticket));
        affected.remove(ticket);
        waitersByGid.computeIfPresent(waiter.gid(), (gid, all) -> {
            all.removeIf(each -> each.ticket() == ticket);
            return all.isEmpty() ? null : all;
        });
        for (RowId row : waiter.locks().conflicting()) {
            queues.computeIfPresent(row, (id, queue) -> {
                queue.remove(ticket);
                affected.addAll(queue.tailSet(ticket));
                return queue.isEmpty() ? null : queue;
            });
        }
    }

    /** Removes and returns the oldest request whose rows have changed; null if there is none. It remains in its queues. */
    public @Nullable Waiter nextAffected() {
        Long ticket = affected.pollFirst();
        return ticket == null ? null : waiters.get(ticket);
    }

    /** The other transactions that hold these rows, each with the first of them. */
    public List<LockHolder> holders(String gid, RowLocks locks) {
        List<LockHolder> holders = new ArrayList<>(0);
        Set<String> seen = new HashSet<>();
        for (RowId row : locks.conflicting()) {
            Holding holding = held.get(row);
            if (holding != null && !holding.gid().equals(gid) && seen.add(holding.gid())) {
                holders.add(new LockHolder(row, holding.gid()));
            }
        }
        return holders;
    }

    /**
     * The transactions that a request has to wait for: the holders of its rows, and its predecessors in their queues. It passes the queue of a
     * row that its own transaction holds, because that queue waits for the transaction.
     */
    public Set<String> blockers(Waiter request) {
        Set<String> blockers = new LinkedHashSet<>();
        holders(request.gid(), request.locks()).forEach(holder -> blockers.add(holder.gid()));
        if (!waiters.isEmpty()) {
            List<String> names = request.locks().names();
            for (Row row : request.locks().rows()) {
                if (!passesQueue(request, row)) {
                    names.forEach(name -> addPredecessor(request, new RowId(name, row), blockers));
                }
            }
        }
        return blockers;
    }

    private boolean passesQueue(Waiter request, Row row) {
        return request.locks().names().stream().anyMatch(name -> isHeldBy(request.gid(), new RowId(name, row)));
    }

    private boolean isHeldBy(String gid, RowId row) {
        Holding holding = held.get(row);
        return holding != null && holding.gid().equals(gid);
    }

    /** The nearest one that does not pass the queue suffices, because it waits for those before it. */
    private void addPredecessor(Waiter request, RowId row, Set<String> blockers) {
        TreeSet<Long> queue = queues.get(row);
        if (queue != null) {
            for (long ticket : queue.headSet(request.ticket(), false).descendingSet()) {
                Waiter earlier = Objects.requireNonNull(waiters.get(ticket));
                if (!earlier.gid().equals(request.gid()) && earlier.locks().sharesDatabaseWith(request.locks())
                        && !passesQueue(earlier, row.row())) {
                    blockers.add(earlier.gid());
                    return;
                }
            }
        }
    }

    /** Whether one of these transactions waits for {@code gid}, directly or through others. */
    public boolean anyWaitsFor(Collection<String> transactions, String gid) {
        Set<String> seen = new HashSet<>(transactions);
        Deque<String> open = new ArrayDeque<>(transactions);
        while (!open.isEmpty() && !seen.contains(gid)) {
            for (Waiter waiter : waitersByGid.getOrDefault(open.remove(), List.of())) {
                for (String blocker : blockers(waiter)) {
                    if (seen.add(blocker)) {
                        open.add(blocker);
                    }
                }
            }
        }
        return seen.contains(gid);
    }

    public int lockedRows() {
        return held.size();
    }

    public int waitingRequests() {
        return waiters.size();
    }
}
