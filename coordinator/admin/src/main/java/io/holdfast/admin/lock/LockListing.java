package io.holdfast.admin.lock;

import io.holdfast.core.Branch;
import io.holdfast.core.LockRequest;
import io.holdfast.core.LockSummary;
import io.holdfast.core.Transaction;
import io.holdfast.core.lock.Row;
import io.holdfast.core.lock.RowId;
import io.holdfast.core.lock.RowLocks;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The row locks and waiting requests that match a filter.
 *
 * @param locks    those of blocked transactions first, then those of the oldest
 * @param waiting  in the order of arrival
 * @param complete false if further locks or requests may match
 */
public record LockListing(List<Lock> locks, List<Waiter> waiting, boolean complete) {

    /** Bounds the time that the core spends on collecting them. */
    public static final int MAX_TRANSACTIONS = 100_000;
    /** Keeps the entry of a request small. */
    private static final int MAX_HOLDERS = 10;

    /** @param branch the oldest branch that has locked the row, which a rollback undoes last */
    public record Lock(RowId row, Transaction holder, Branch branch) {}

    /** @param heldBy the gids of the first transactions that hold its rows; empty if it waits only for earlier requests */
    public record Waiter(Transaction transaction, LockRequest request, List<String> heldBy) {}

    /**
     * May read every locked row, so it must not run on the thread of the core.
     *
     * @param limit of each list
     */
    public static LockListing of(LockSummary summary, LockFilter filter, int limit) {
        List<Transaction> selected = summary.transactions().stream().filter(filter::matches)
                .sorted(Comparator.comparing(transaction -> !transaction.isBlocked())).toList();
        List<Lock> locks = new ArrayList<>();
        for (int i = 0; i < selected.size() && locks.size() <= limit; i++) {
            addLocks(selected.get(i), filter, limit + 1, locks);
        }
        List<Waiter> waiting = selected.stream()
                .flatMap(transaction -> transaction.lockRequests().stream()
                        .map(request -> new Waiter(transaction, request, List.of())))
                .filter(waiter -> filter.rows(waiter.request().resource().locks()).findAny().isPresent())
                .sorted(Comparator.comparingLong(waiter -> waiter.request().ticket())).toList();
        return new LockListing(locks.stream().limit(limit).toList(),
                withHolders(waiting.stream().limit(limit).toList(), summary),
                locks.size() <= limit && waiting.size() <= limit && summary.transactions().size() == summary.total());
    }

    private static void addLocks(Transaction holder, LockFilter filter, int most, List<Lock> locks) {
        Set<RowId> listed = new HashSet<>();
        for (Branch branch : holder.branches()) {
            Iterator<Row> rows = filter.rows(branch.locks()).iterator();
            while (locks.size() < most && rows.hasNext()) {
                RowId row = new RowId(branch.locks().displayName(), rows.next());
                if (listed.add(row)) {
                    locks.add(new Lock(row, holder, branch));
                }
            }
        }
    }

    /** Uses the summary, because most waits would have ended before a second query. */
    private static List<Waiter> withHolders(List<Waiter> waiting, LockSummary summary) {
        if (waiting.isEmpty()) {
            return waiting;
        }
        Map<RowId, String> holders = new HashMap<>();
        waiting.forEach(waiter -> wanted(waiter).forEach(row -> holders.put(row, "")));
        for (Transaction transaction : summary.transactions()) {
            for (Branch branch : transaction.branches()) {
                String database = branch.locks().database();
                branch.locks().rows().forEach(row -> holders.replace(new RowId(database, row), transaction.gid()));
            }
        }
        return waiting.stream().map(waiter -> new Waiter(waiter.transaction(), waiter.request(),
                wanted(waiter).map(row -> Objects.requireNonNull(holders.get(row)))
                        .filter(gid -> !gid.isEmpty() && !gid.equals(waiter.transaction().gid())).distinct()
                        .limit(MAX_HOLDERS).toList()))
                .toList();
    }

    private static Stream<RowId> wanted(Waiter waiter) {
        RowLocks locks = waiter.request().resource().locks();
        return locks.names().stream().flatMap(name -> locks.rows().stream().map(row -> new RowId(name, row)));
    }
}
