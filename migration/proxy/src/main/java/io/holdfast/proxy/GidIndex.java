package io.holdfast.proxy;

import io.holdfast.migration.dtm.RecentTransactions;
import io.holdfast.migration.journal.Completion;
import io.holdfast.migration.journal.DirectTransactions;
import io.holdfast.migration.journal.Leases;
import io.holdfast.protocol.dtm.DtmIds;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.internal.dtm.DtmTransaction;
import io.holdfast.router.internal.journal.Database;
import io.holdfast.router.internal.journal.JournalId;
import io.holdfast.router.internal.journal.Statements;
import io.holdfast.router.journal.JournalException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gids of one engine, copied to the journal's database so that they are known while the engine is down. All instances of the proxy
 * share the index, and take turns to refresh it. It proves absence only if a complete scan began after {@code unsafe_until_millis}, the
 * time up to which callers may have reached the engine directly, or if a drained engine was idle when it stopped. Thread-safe.
 */
final class GidIndex implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(GidIndex.class);
    private static final Map<String, String> TABLES = Map.of("holdfast_gids",
            "source varchar(16) not null, id varchar(16) not null, seen_at_millis bigint not null, primary key (source, id)",
            "holdfast_gid_scans",
            "source varchar(16) not null primary key, due_at_millis bigint not null, covered_to_millis bigint,"
                    + " unsafe_until_millis bigint not null default 0");
    private static final long POLL_MILLIS = 1_000;
    /** Another instance takes over a scan that has made no progress for this long. */
    private static final long LEASE_MILLIS = 15_000;
    /** A long scan is followed by a pause of this multiple of its duration. */
    private static final int PAUSE_FACTOR = 19;
    /** Covers slow inserts and clock skew between the engine's nodes. */
    private static final long OVERLAP_MILLIS = 60_000;
    /** The first requests of a cold process can time out. */
    private static final int STARTUP_ATTEMPTS = 2;
    private static final long QUIET_MILLIS = DirectTransactions.QUIET_PERIOD.toMillis();
    private static final Duration BULK_TIMEOUT = Duration.ofMinutes(5);
    /** Exceeds the error of a transaction's age, which is measured in seconds. */
    private static final long MIN_IDLE_MILLIS = 2_000;
    /** A scan that is this late shows that no instance was working. Allows for a few delayed polls. */
    private static final long UNWATCHED_MILLIS = 5_000;

    /** The state of a complete index, in milliseconds of the journal's clock. */
    private record Coverage(long coveredTo, long unsafeUntil, long readAt) {

        /** No direct transaction that a scan has seen began later. */
        long lastDirect() {
            return unsafeUntil - QUIET_MILLIS;
        }
    }

    private final Statements quick;
    private final Statements bulk;
    private final String now;
    private final String service;
    private final Upstream upstream;
    private final String source;
    private final Leases leases;
    private final Statements background;
    private final UnscannedGids unscanned;
    private final Duration keep;
    private final CountDownLatch attempted = new CountDownLatch(1);
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile boolean isPrepared;
    private volatile boolean hasDirectCallers;

    /** @param keep the retention period of the journal; a gid must be indexed before its entry expires */
    GidIndex(Database database, Leases leases, String service, Upstream upstream, Duration keep) {
        quick = new Statements(database);
        bulk = new Statements(database, BULK_TIMEOUT);
        now = database.now();
        this.service = service;
        this.upstream = upstream;
        source = JournalId.hash(service + "\n" + upstream.name());
        this.leases = leases;
        this.keep = keep;
        background = new Statements(database, Statements.BACKGROUND_TIMEOUT);
        unscanned = new UnscannedGids(quick, service, upstream.name());
        Thread.ofVirtual().name("holdfast-gid-index").start(this::run);
    }

    Presence find(String gid, Phase phase) {
        if (isPrepared) {
            Optional<Coverage> coverage = coverage();
            if (quick.exists("select 1 from holdfast_gids where source = ? and id in (?, ?)", source,
                    JournalId.ofGid(gid), foldedId(gid))
                    || unscanned.hasAnotherSpelling(gid,
                            coverage.map(one -> one.coveredTo() - OVERLAP_MILLIS).orElse(0L))) {
                return Presence.PRESENT;
            }
            if (coverage.isPresent()) {
                return provesAbsence(coverage.get(), phase) ? Presence.ABSENT : Presence.UNKNOWN;
            }
        }
        // A new engine receives its transactions through the journal, which has them all until the first entry expires.
        return upstream.isHoldfast()
                && !quick.exists("select 1 from holdfast_sums where service = ? and upstream = ? limit 1", service,
                        upstream.name()) ? Presence.ABSENT : Presence.UNKNOWN;
    }

    /** Returns whether a scan has found a direct transaction within the quiet period. Does not block. */
    boolean hasDirectCallers() {
        return hasDirectCallers;
    }

    /** An engine may ignore the case of gids. If it does not, another spelling is merely routed to the same engine. */
    private static String foldedId(String gid) {
        return JournalId.ofGid(DtmIds.folded(gid));
    }

    private Optional<Coverage> coverage() {
        return background.first("select covered_to_millis, unsafe_until_millis, " + now + " from holdfast_gid_scans"
                + " where source = ? and covered_to_millis is not null",
                row -> new Coverage(row.getLong(1), row.getLong(2), row.getLong(3)), source);
    }

    private boolean provesAbsence(Coverage coverage, Phase phase) {
        if (upstream.isHoldfast()) {
            return coverage.coveredTo() >= coverage.unsafeUntil();
        }
        Completion completion = phase.completion();
        if (completion != null && coverage.coveredTo() >= completion.idleSinceMillis()
                && coverage.lastDirect() <= completion.atMillis()) {
            return true;
        }
        if (!phase.isFinished() && leases.isHeld(gap(coverage))) {
            return false;
        }
        return coverage.coveredTo() >= coverage.unsafeUntil() || (phase.isDrained()
                && coverage.readAt() >= coverage.unsafeUntil() && leases.isHeld(idleStop(coverage)));
    }

    /** Records that the engine may have served callers that no scan could notice, unless it had stopped before. */
    private void recordGap(Coverage coverage) {
        if (!upstream.isHoldfast() && !leases.isHeld(idleStop(coverage))) {
            leases.tryAcquire(gap(coverage), Leases.PERMANENT);
        }
    }

    /** Names the record of a gap, which the next complete scan invalidates. */
    private String gap(Coverage coverage) {
        return "gap\n" + source + "\n" + coverage.coveredTo();
    }

    /** Records an outage if direct callers had been absent for longer than the period that no scan covers. */
    private void recordIdleStop(Coverage coverage) {
        long idle = Math.min(QUIET_MILLIS, coverage.coveredTo() - coverage.lastDirect());
        if (idle > Math.max(MIN_IDLE_MILLIS, coverage.readAt() - coverage.coveredTo())) {
            leases.tryAcquire(idleStop(coverage), Leases.PERMANENT);
        }
    }

    /** Names the record of an outage, which the next complete scan invalidates. */
    private String idleStop(Coverage coverage) {
        return "idle stop\n" + source + "\n" + coverage.coveredTo();
    }

    void awaitFirstScan(Duration timeout) throws InterruptedException {
        if (!attempted.await(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
            LOG.info("indexing the gids of {} continues in the background", upstream.name());
        }
    }

    private void run() {
        boolean isWarned = false;
        int failures = 0;
        try {
            do {
                try {
                    if (refresh()) {
                        isWarned = false;
                    }
                    hasDirectCallers = coverage().filter(one -> one.readAt() < one.unsafeUntil()).isPresent();
                    attempted.countDown();
                } catch (EngineException | JournalException e) {
                    if (!isWarned && closed.getCount() > 0) {
                        LOG.warn("cannot refresh the gid index of {}: {}", upstream.name(), e.getMessage());
                    }
                    isWarned = true;
                    if (++failures == STARTUP_ATTEMPTS) {
                        attempted.countDown();
                    }
                }
            } while (!closed.await(POLL_MILLIS, TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void prepare() {
        leases.prepare();
        TABLES.forEach(bulk::createTable);
        if (!quick.exists("select 1 from holdfast_gid_scans where source = ?", source)) {
            quick.update("insert into holdfast_gid_scans (source, due_at_millis) values (?, 0)", source);
        }
    }

    /** Returns false if no scan is due. */
    private boolean refresh() throws EngineException {
        if (!isPrepared) {
            prepare();
        }
        // No instance has watched the engine.
        distrustIfStale("due_at_millis");
        // Clients are most likely to fall back on the old engine while the proxy is down.
        Optional<Coverage> last = coverage();
        if (quick.exists("select 1 from holdfast_gid_scans where source = ? and due_at_millis < " + now + " - ?",
                source,
                UNWATCHED_MILLIS)) {
            last.ifPresent(this::recordGap);
        }
        isPrepared = true;
        if (quick.update("update holdfast_gid_scans set due_at_millis = " + now
                + " + ? where source = ? and due_at_millis <= " + now, LEASE_MILLIS, source) == 0) {
            return false;
        }
        long began = System.nanoTime();
        long maxPause = keep.toMillis() / 4;
        try {
            // A short list is refreshed soon even if this scan was slow.
            maxPause = Math.min(maxPause, (scan() - 1) * POLL_MILLIS);
            return true;
        } catch (EngineException e) {
            if (closed.getCount() > 0 && GidLookup.responds(upstream, GidLookup.OUTAGE_TIMEOUT)) {
                // Only its list fails, so it can still accept transactions.
                distrustIfStale("covered_to_millis");
                coverage().map(this::idleStop).ifPresent(leases::release);
                coverage().ifPresent(this::recordGap);
            } else if (closed.getCount() > 0 && !upstream.isHoldfast()) {
                coverage().ifPresent(this::recordIdleStop);
            }
            began = System.nanoTime();
            // The engine may never return, and the journal entries since the last scan will expire.
            bulk.update(
                    "insert into holdfast_gids (source, id, seen_at_millis) select ?, j.id, " + now
                            + " from holdfast_journal j where j.service = ?"
                            + " and j.upstream = ? and j.state in ('VERIFYING', 'COMMITTED', 'ROLLED_BACK')"
                            + " and not exists (select 1 from holdfast_gids g where g.source = ? and g.id = j.id)",
                    source, service, upstream.name(), source);
            throw e;
        } finally {
            postpone(closed.getCount() == 0
                    ? 0
                    : Math.min(maxPause, PAUSE_FACTOR * TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began)));
        }
    }

    /**
    * Adds the transactions that began since the start of the last complete scan. Once per retention period it reads all of them, and removes
    * those that the engine has deleted. Returns the number of pages read.
    */
    private int scan() throws EngineException {
        boolean isFull = leases.tryAcquire("full scan\n" + source, keep);
        long startMillis = quick.nowMillis();
        long ageMillis = isFull
                ? Long.MAX_VALUE
                : coverage().map(last -> startMillis - last.coveredTo() + OVERLAP_MILLIS).orElse(Long.MAX_VALUE);
        RecentTransactions pages = new RecentTransactions(upstream.client(), ageMillis);
        int count = 0;
        while (pages.hasNext()) {
            count++;
            if (closed.getCount() == 0) {
                return count;
            }
            List<DtmTransaction> page = pages.next();
            if (isFull && count == 1) {
                // This scan can take long, and notices no new caller meanwhile.
                distrustUntil(startMillis);
            }
            DirectTransactions
                    .among(page.stream().filter(one -> pages.ageMillis(one) < QUIET_MILLIS).toList(), background)
                    .stream().mapToLong(pages::ageMillis).min()
                    .ifPresent(age -> distrustUntil(startMillis - age + QUIET_MILLIS));
            add(page.stream().map(one -> foldedId(one.gid())).distinct().toList(), startMillis, isFull);
            postpone(LEASE_MILLIS);
        }
        quick.update("update holdfast_gid_scans set covered_to_millis = ? where source = ?", startMillis, source);
        if (isFull) {
            bulk.update("delete from holdfast_gids where source = ? and seen_at_millis < ?", source,
                    startMillis - keep.toMillis());
            leases.deleteExpired();
        }
        return count;
    }

    private void distrustUntil(long millis) {
        quick.update(
                "update holdfast_gid_scans set unsafe_until_millis = greatest(unsafe_until_millis, ?) where source = ?",
                millis, source);
    }

    /** Requires another complete scan if a timestamp is older than the quiet period. */
    private void distrustIfStale(String column) {
        quick.update("update holdfast_gid_scans set unsafe_until_millis = covered_to_millis + 1 where source = ?"
                + " and unsafe_until_millis <= covered_to_millis and " + column + " < " + now + " - ?", source,
                QUIET_MILLIS);
    }

    private void add(List<String> ids, long seenMillis, boolean renewsKnown) {
        if (ids.isEmpty()) {
            return;
        }
        String selection = " where source = ? and id in (?" + ", ?".repeat(ids.size() - 1) + ")";
        Object[] values = Stream.concat(Stream.of(source), ids.stream()).toArray();
        if (renewsKnown) {
            bulk.update("update holdfast_gids set seen_at_millis = " + seenMillis + selection, values);
        }
        Set<String> known = bulk.column("select id from holdfast_gids" + selection, values);
        List<String> missing = ids.stream().filter(id -> !known.contains(id)).toList();
        if (!missing.isEmpty()) {
            bulk.update(
                    "insert into holdfast_gids (source, id, seen_at_millis) values (?, ?, ?)"
                            + ", (?, ?, ?)".repeat(missing.size() - 1),
                    missing.stream().flatMap(id -> Stream.<Object>of(source, id, seenMillis)).toArray());
        }
    }

    private void postpone(long millis) {
        quick.update("update holdfast_gid_scans set due_at_millis = " + now + " + ? where source = ?", millis, source);
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
