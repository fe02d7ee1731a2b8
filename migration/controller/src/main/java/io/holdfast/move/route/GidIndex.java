package io.holdfast.move.route;

import io.holdfast.move.check.RecentTransactions;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.journal.Database;
import io.holdfast.router.journal.JournalException;
import io.holdfast.router.journal.JournalId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gids of one engine, copied to the journal's database so that they are known while the engine is down. All instances of the proxy
 * share the index, and take turns to refresh it. Thread-safe.
 */
final class GidIndex implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(GidIndex.class);
    private static final Map<String, String> TABLES = Map.of("holdfast_gids",
            "source varchar(16) not null, id varchar(16) not null, primary key (source, id)", "holdfast_gid_scans",
            "source varchar(16) not null primary key, due_at_millis bigint not null, covered_to_millis bigint");
    private static final long POLL_MILLIS = 1_000;
    /** Another instance takes over a scan that has made no progress for this long. */
    private static final long LEASE_MILLIS = 15_000;
    /** A long scan is followed by a pause of this multiple of its duration. */
    private static final int PAUSE_FACTOR = 19;
    /** Covers slow inserts and clock skew between the engine's nodes. */
    private static final long OVERLAP_MILLIS = 60_000;
    private static final Duration BULK_TIMEOUT = Duration.ofMinutes(5);

    private final Statements quick;
    private final Statements bulk;
    private final String now;
    private final String service;
    private final Upstream upstream;
    private final String source;
    private final long maxPauseMillis;
    private final CountDownLatch attempted = new CountDownLatch(1);
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile boolean isPrepared;

    /** @param keep the retention period of the journal; a gid must be indexed before its entry expires */
    GidIndex(Database database, String service, Upstream upstream, Duration keep) {
        quick = new Statements(database, Database.PATIENCE);
        bulk = new Statements(database, BULK_TIMEOUT);
        now = database.now();
        this.service = service;
        this.upstream = upstream;
        source = JournalId.hash(service + "\n" + upstream.name());
        maxPauseMillis = keep.toMillis() / 4;
        Thread.ofVirtual().name("holdfast-gid-index").start(this::run);
    }

    Presence find(String gid) {
        if (isPrepared) {
            boolean isComplete = quick.exists(
                    "select 1 from holdfast_gid_scans where source = ? and covered_to_millis is not null", source);
            if (quick.exists("select 1 from holdfast_gids where source = ? and id = ?", source, JournalId.ofGid(gid))) {
                return Presence.PRESENT;
            }
            if (isComplete) {
                return Presence.ABSENT;
            }
        }
        // A new engine receives its transactions through the journal, which has them all until the first entry expires.
        return upstream.isHoldfast()
                && !quick.exists("select 1 from holdfast_sums where service = ? and upstream = ? limit 1", service,
                        upstream.name()) ? Presence.ABSENT : Presence.UNKNOWN;
    }

    void awaitFirstScan(Duration timeout) throws InterruptedException {
        if (!attempted.await(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
            LOG.info("indexing the gids of {} continues in the background", upstream.name());
        }
    }

    private void run() {
        boolean isWarned = false;
        try {
            do {
                try {
                    if (refresh()) {
                        isWarned = false;
                    }
                } catch (EngineException | JournalException e) {
                    if (!isWarned && closed.getCount() > 0) {
                        LOG.warn("cannot refresh the gid index of {}: {}", upstream.name(), e.getMessage());
                    }
                    isWarned = true;
                }
                attempted.countDown();
            } while (!closed.await(POLL_MILLIS, TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void prepare() {
        TABLES.forEach((table, columns) -> {
            try {
                bulk.update("create table if not exists " + table + " (" + columns + ")");
            } catch (JournalException e) {
                // The table may exist nevertheless: creation can race, or be reserved for an administrator.
                quick.exists("select 1 from " + table + " limit 1");
            }
        });
        if (!quick.exists("select 1 from holdfast_gid_scans where source = ?", source)) {
            quick.update("insert into holdfast_gid_scans (source, due_at_millis) values (?, 0)", source);
        }
        isPrepared = true;
    }

    /** Returns false if no scan is due. */
    private boolean refresh() throws EngineException {
        if (!isPrepared) {
            prepare();
        }
        if (quick.update("update holdfast_gid_scans set due_at_millis = " + now
                + " + ? where source = ? and due_at_millis <= " + now, LEASE_MILLIS, source) == 0) {
            return false;
        }
        long began = System.nanoTime();
        long maxPause = maxPauseMillis;
        try {
            // A short list is refreshed soon even if this scan was slow.
            maxPause = Math.min(maxPause, (scan() - 1) * POLL_MILLIS);
            return true;
        } catch (EngineException e) {
            began = System.nanoTime();
            // The engine may never return, and the journal entries since the last scan will expire.
            bulk.update(
                    "insert into holdfast_gids (source, id) select ?, j.id from holdfast_journal j where j.service = ?"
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

    /** Adds the transactions that began since the start of the last complete scan. Returns the number of pages read. */
    private int scan() throws EngineException {
        long began = System.nanoTime();
        long ageMillis = quick.column("select " + now
                + " - covered_to_millis from holdfast_gid_scans where source = ? and covered_to_millis is not null",
                source).stream().map(age -> (long) Double.parseDouble(age) + OVERLAP_MILLIS).findFirst()
                .orElse(Long.MAX_VALUE);
        RecentTransactions pages = new RecentTransactions(upstream.client(), ageMillis);
        int count = 0;
        while (pages.hasNext()) {
            count++;
            if (closed.getCount() == 0) {
                return count;
            }
            add(pages.next().stream().map(transaction -> JournalId.ofGid(transaction.gid())).distinct().toList());
            postpone(LEASE_MILLIS);
        }
        quick.update("update holdfast_gid_scans set covered_to_millis = " + now + " - ? where source = ?",
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began), source);
        return count;
    }

    private void add(List<String> ids) {
        if (ids.isEmpty()) {
            return;
        }
        Set<String> known = bulk.column(
                "select id from holdfast_gids where source = ? and id in (?" + ", ?".repeat(ids.size() - 1) + ")",
                Stream.concat(Stream.of(source), ids.stream()).toArray());
        List<String> missing = ids.stream().filter(id -> !known.contains(id)).toList();
        if (!missing.isEmpty()) {
            bulk.update("insert into holdfast_gids (source, id) values (?, ?)" + ", (?, ?)".repeat(missing.size() - 1),
                    missing.stream().flatMap(id -> Stream.of(source, id)).toArray());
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
