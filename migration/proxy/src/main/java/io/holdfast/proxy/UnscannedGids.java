package io.holdfast.proxy;

import io.holdfast.protocol.dtm.DtmIds;
import io.holdfast.router.internal.journal.RowState;
import io.holdfast.router.internal.journal.Statements;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** The gids that were pinned to an unresponsive engine since its last scan. The journal finds them only by their exact spelling. Thread-safe. */
final class UnscannedGids {

    private static final long CACHE_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** The oldest ones count: later requests no longer reached the engine. */
    private static final int MAX_GIDS = 200_000;
    /** Naming every state lets the database use the journal's index. */
    private static final String STATES = Arrays.stream(RowState.values()).map(state -> "'" + state + "'")
            .collect(Collectors.joining(", "));

    private final Statements statements;
    private final String service;
    private final String upstream;
    private Map<String, List<String>> byFoldedGid = Map.of();
    private long loadedSinceMillis = -1;
    private long loadedNanos;

    UnscannedGids(Statements statements, String service, String upstream) {
        this.statements = statements;
        this.service = service;
        this.upstream = upstream;
    }

    synchronized boolean hasAnotherSpelling(String gid, long sinceMillis) {
        if (sinceMillis != loadedSinceMillis || System.nanoTime() - loadedNanos > CACHE_NANOS) {
            byFoldedGid = statements.column("select gid from holdfast_journal where service = ? and state in (" + STATES
                    + ") and began_at_millis >= ? and upstream = ? order by began_at_millis limit " + MAX_GIDS, service,
                    sinceMillis, upstream)
                    .stream().collect(Collectors.groupingBy(DtmIds::folded));
            loadedSinceMillis = sinceMillis;
            loadedNanos = System.nanoTime();
        }
        return byFoldedGid.getOrDefault(DtmIds.folded(gid), List.of()).stream().anyMatch(other -> !other.equals(gid));
    }
}
