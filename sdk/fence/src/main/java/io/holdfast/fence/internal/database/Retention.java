package io.holdfast.fence.internal.database;

import io.holdfast.fence.internal.state.TransactionSources;
import io.holdfast.fence.internal.table.OwnTable;
import io.holdfast.fence.internal.table.OwnTable.Expired;
import io.holdfast.fence.internal.transaction.TransactionRunner;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** One batch of {@code Fence.clean}. It holds no connection while it queries the coordinator. For one thread. */
public final class Retention {

    /** The most branches that a batch deletes. */
    public static final int BATCH_SIZE = 1_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    /** The most rows of open transactions that a batch reads past. */
    private static final int MAX_ROWS = 1_024 * BATCH_SIZE;
    private static final System.Logger LOG = System.getLogger(Retention.class.getName());

    private final OwnTable table;
    private final TransactionRunner transactions;
    private final Duration keep;
    private final Set<String> lookedUp = new HashSet<>();
    private final Set<String> open = new HashSet<>();

    Retention(OwnTable table, TransactionRunner transactions, Duration keep) {
        this.table = table;
        this.transactions = transactions;
        this.keep = keep;
    }

    /** Returns the number of deleted branches. */
    int clean() throws Exception {
        if (!TransactionSources.hasSource()) {
            LOG.log(System.Logger.Level.WARNING, "No rows of {0} are deleted, because open transactions may need them."
                    + " Call clean() in a process that is connected to the coordinator, or use"
                    + " OpenTransactions.register", table.table());
            return 0;
        }
        List<Expired> batch = deletable();
        return batch.isEmpty() ? 0 : transactions.run(TIMEOUT, connection -> table.delete(connection, batch));
    }

    /** Reads further while the oldest rows belong to open transactions. */
    private List<Expired> deletable() throws Exception {
        for (int limit = BATCH_SIZE;; limit *= 2) {
            int rows = limit;
            List<Expired> expired = transactions.run(TIMEOUT, connection -> table.expired(connection, keep, rows));
            lookUp(expired);
            List<Expired> batch = expired.stream().filter(branch -> !open.contains(branch.gid())).limit(BATCH_SIZE)
                    .sorted(Expired.BY_KEY).toList();
            if (batch.size() == BATCH_SIZE || expired.size() < limit || limit >= MAX_ROWS) {
                return batch;
            }
        }
    }

    private void lookUp(List<Expired> branches) throws Exception {
        Set<String> gids = branches.stream().map(Expired::gid).filter(gid -> !lookedUp.contains(gid))
                .collect(Collectors.toUnmodifiableSet());
        if (!gids.isEmpty()) {
            open.addAll(TransactionSources.openAmong(gids));
            lookedUp.addAll(gids);
        }
    }
}
