package io.holdfast.move.takeover;

import io.holdfast.migration.dtm.RecentTransactions;
import io.holdfast.migration.journal.DirectTransactions;
import io.holdfast.move.dtm.Flows;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.internal.dtm.DtmClient;
import io.holdfast.router.internal.dtm.DtmDetails;
import io.holdfast.router.internal.dtm.DtmTransaction;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Detects callers that still use dtm directly. dtm would report a transferred transaction to them as failed. Thread-safe. */
final class DirectCallers {

    private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final DtmClient dtm;
    private final List<String> flows;
    private final TakeoverJournal journal;
    private final Map<String, String> gidByFlow = new HashMap<>();
    private @Nullable String gidOfService;
    private long scannedNanos = System.nanoTime() - VALID_NANOS;

    DirectCallers(DtmClient dtm, List<String> flows, TakeoverJournal journal) {
        this.dtm = dtm;
        this.flows = flows;
        this.journal = journal;
    }

    /** Returns a recent direct transaction of the service, or one that may have the same flow as the given one. */
    synchronized Optional<String> find(Unfinished transaction) throws EngineException {
        if (System.nanoTime() - scannedNanos >= VALID_NANOS) {
            scan();
            scannedNanos = System.nanoTime();
        }
        return Optional.ofNullable(gidOfService)
                .or(() -> Optional.ofNullable(gidByFlow.get(Flows.of(transaction.details()))))
                .or(() -> Optional.ofNullable(transaction.isWorkflow() ? gidByFlow.get(Flows.UNNAMED_WORKFLOW) : null));
    }

    private void scan() throws EngineException {
        gidByFlow.clear();
        gidOfService = null;
        RecentTransactions pages = new RecentTransactions(dtm, DirectTransactions.QUIET_PERIOD.toMillis());
        while (pages.hasNext()) {
            for (DtmTransaction direct : journal.direct(pages.next())) {
                DtmDetails details = dtm.query(direct.gid());
                if (Flows.match(details, flows)) {
                    gidOfService = direct.gid();
                    return;
                }
                gidByFlow.put(Flows.of(details), direct.gid());
            }
        }
    }
}
