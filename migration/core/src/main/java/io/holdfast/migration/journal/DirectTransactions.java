package io.holdfast.migration.journal;

import io.holdfast.api.Ids;
import io.holdfast.router.internal.dtm.DtmTransaction;
import io.holdfast.router.internal.journal.Journal;
import io.holdfast.router.internal.journal.JournalId;
import io.holdfast.router.internal.journal.Statements;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Recognizes the transactions that callers began on an engine without the proxy or a router. */
public final class DirectTransactions {

    /** Direct callers count as active for this long after their last transaction began. */
    public static final Duration QUIET_PERIOD = Duration.ofMinutes(2);

    private DirectTransactions() {
    }

    /** Returns the direct transactions of a page. A router writes its entry before the engine receives the transaction. */
    public static List<DtmTransaction> among(List<DtmTransaction> page, Statements sql) {
        // The proxy forwards a longer gid without an entry.
        List<DtmTransaction> candidates = page.stream()
                .filter(one -> one.begunMillis().isPresent() && one.gid().length() <= Ids.MAX_CHARS).toList();
        if (candidates.isEmpty()) {
            return candidates;
        }
        // A takeover creates a transaction on its target under an adopted entry.
        Set<String> routed = sql.column(
                "select id from holdfast_journal where (instance <> '" + Journal.ADOPTED
                        + "' or taken is not null or left_upstream is not null) and id in (?"
                        + ", ?".repeat(candidates.size() - 1) + ")",
                candidates.stream().map(one -> JournalId.ofGid(one.gid())).toArray());
        return candidates.stream().filter(one -> !routed.contains(JournalId.ofGid(one.gid()))).toList();
    }
}
