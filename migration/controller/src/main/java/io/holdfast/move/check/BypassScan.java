package io.holdfast.move.check;

import io.holdfast.migration.dtm.RecentTransactions;
import io.holdfast.move.data.Evidence;
import io.holdfast.move.data.OpenRow;
import io.holdfast.move.data.Records;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.internal.dtm.DtmClient;
import io.holdfast.router.internal.journal.JournalId;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Records the transactions that bypassed the router, wherever the old engine lists them. It may have to read the whole store, so it runs
 * separately from the {@link Checker}, which reads only the first pages. One thread scans; any thread may call {@link #obstacle}.
 */
public final class BypassScan {

    private static final int BATCH_SIZE = 500;

    private final DtmClient engine;
    private final Checker.Watched watched;
    private final Evidence evidence;
    private final Records records;
    private final Duplicates duplicates;
    private final Duration window;
    private Set<String> unrelated = Set.of();
    private Set<String> deferred = Set.of();
    private long coveredNanos;
    private volatile long completedNanos = System.nanoTime();
    private volatile String failure = "";

    /** @param window how far the first scan looks back, and how long a scan remains valid */
    public BypassScan(DtmClient engine, Checker.Watched watched, Evidence evidence, Records records,
            Duplicates duplicates, Duration window) {
        this.engine = engine;
        this.watched = watched;
        this.evidence = evidence;
        this.records = records;
        this.duplicates = duplicates;
        this.window = window;
        this.coveredNanos = System.nanoTime() - window.toNanos();
    }

    /** Checks the transactions that began since the start of the last complete scan. */
    public void scan() {
        long started = System.nanoTime();
        try {
            Set<String> gids = new LinkedHashSet<>(deferred);
            gids.addAll(RecentTransactions.within(engine, TimeUnit.NANOSECONDS.toMillis(started - coveredNanos)));
            adopt(List.copyOf(gids));
            coveredNanos = started;
            completedNanos = System.nanoTime();
            failure = "";
        } catch (EngineException e) {
            failure = ": " + e.getMessage();
        }
    }

    private void adopt(List<String> gids) throws EngineException {
        Set<String> stillUnrelated = new HashSet<>();
        for (int i = 0; i < gids.size(); i += BATCH_SIZE) {
            List<String> batch = gids.subList(i, Math.min(gids.size(), i + BATCH_SIZE));
            Set<String> recorded = new HashSet<>();
            for (OpenRow row : evidence.findAll(batch.stream().map(JournalId::ofGid).toList())) {
                recorded.add(row.id());
                duplicates.query(row, watched);
            }
            for (String gid : batch) {
                String id = JournalId.ofGid(gid);
                if (recorded.contains(id)) {
                    continue;
                }
                OptionalLong age = unrelated.contains(gid) ? OptionalLong.empty() : watched.missing().ageMillis(gid);
                if (age.isPresent()) {
                    records.adopt(id, gid, watched.upstream(), age.getAsLong());
                } else {
                    stillUnrelated.add(gid);
                }
            }
        }
        deferred = watched.missing().takeDeferred();
        stillUnrelated.removeAll(deferred);
        unrelated = stillUnrelated;
    }

    /** Returns why bypassing requests cannot be ruled out; empty while scans complete in time. */
    public Optional<String> obstacle() {
        return System.nanoTime() - completedNanos <= window.toNanos()
                ? Optional.empty()
                : Optional.of("callers: no scan of " + watched.upstream() + " completed in the last "
                        + window.toSeconds() + " s" + failure);
    }
}
