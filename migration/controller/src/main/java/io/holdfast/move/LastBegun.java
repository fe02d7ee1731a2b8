package io.holdfast.move;

import io.holdfast.migration.MigrationException;
import io.holdfast.migration.dtm.RecentTransactions;
import io.holdfast.move.dtm.Flows;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.internal.dtm.DtmClient;
import io.holdfast.router.internal.dtm.DtmTransaction;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;

/** Finds what has begun lately at the old engine. */
final class LastBegun {

    /** So many flows are named; more would not fit a terminal. */
    private static final int NAMED = 20;

    private final DtmClient engine;

    LastBegun(DtmClient engine) {
        this.engine = engine;
    }

    /** Returns the flows that began within this time. */
    Set<String> flowsWithin(Duration silence) throws EngineException {
        Set<String> flows = new TreeSet<>();
        RecentTransactions recent = new RecentTransactions(engine, silence.toMillis());
        // One page with findings is enough to block the caller.
        while (flows.isEmpty() && recent.hasNext()) {
            for (DtmTransaction one : recent.next()) {
                requireCreationTime(one);
                if (flows.size() < NAMED) {
                    flows.add(flow(one.gid()));
                }
            }
        }
        return flows;
    }

    private String flow(String gid) throws EngineException {
        String steps = String.join(" ", Flows.steps(engine.query(gid))).strip();
        return steps.isEmpty() ? "transaction " + gid : steps;
    }

    private static void requireCreationTime(DtmTransaction transaction) {
        if (transaction.begunMillis().isEmpty()) {
            throw new MigrationException(
                    "cannot determine when " + transaction.gid() + " began on the old engine: create_time is \""
                            + transaction.createTime() + "\"; allowed: a timestamp such as 2026-01-31T12:00:00Z");
        }
    }
}
