package io.holdfast.node.engine;

import io.holdfast.engine.EngineFigures;
import io.holdfast.engine.StorageException;
import io.holdfast.store.GidFigures;
import io.holdfast.store.RocksStore;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** Metrics of the engine and the store. Thread-safe; a scrape never waits for either. */
final class NodeMetrics implements MeterBinder {

    /** The age from which a scrape requests new figures, so that scrapes do not queue up. */
    private static final long FIGURES_MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** RocksDB reads every file for these. */
    private static final long GIDS_MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** The number of levels in RocksDB. */
    private static final int LEVELS = 7;

    private final CachedMetrics<EngineFigures> engine;
    private final CachedMetrics<GidFigures> gids;
    private final MeterBinder appends;

    /**
     * @param engine  figures of the present engine
     * @param store   the present store
     * @param appends metrics of the log
     */
    NodeMetrics(Supplier<CompletableFuture<EngineFigures>> engine, Supplier<RocksStore> store, MeterBinder appends) {
        this.appends = appends;
        this.engine = new CachedMetrics<>(FIGURES_MAX_AGE_NANOS, engine);
        // Runs on a platform thread of the common pool: RocksDB is called through JNI, and the thread of a scrape must not block.
        this.gids = new CachedMetrics<>(GIDS_MAX_AGE_NANOS,
                () -> CompletableFuture.supplyAsync(() -> figures(store.get())));
    }

    private static GidFigures figures(RocksStore store) {
        try {
            return store.figures();
        } catch (StorageException e) {
            throw new CompletionException(e);
        }
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        // Requested now, so that already the first scrape has figures.
        engine.ask();
        gids.ask();
        transactions(registry);
        storage(registry);
        calls(registry);
        healing(registry);
        appends.bindTo(registry);
        lookups(registry, "filtered", GidFigures::filteredOut);
        lookups(registry, "hit", GidFigures::truePositives);
        lookups(registry, "false_positive", GidFigures::falsePositives);
        for (int level = 0; level < LEVELS; level++) {
            level(registry, "holdfast.store.gids.rows", level, GidFigures.Level::gids);
            level(registry, "holdfast.store.gids.bytes", level, GidFigures.Level::bytes);
            level(registry, "holdfast.store.gids.filter.bytes", level, GidFigures.Level::filterBytes);
        }
    }

    private void transactions(MeterRegistry registry) {
        engine(registry, "holdfast.transactions.unfinished", "Unfinished transactions",
                figures -> figures.transactions().unfinished());
        engine(registry, "holdfast.transactions.unfinished.limit",
                "Maximum number of unfinished transactions",
                figures -> figures.transactions().maxUnfinished());
        engine(registry, "holdfast.transactions.attention", "Unfinished transactions that need an operator's attention",
                figures -> figures.transactions().needAttention());
        engine(registry, "holdfast.transactions.paused", "Unfinished transactions that are paused or held",
                figures -> figures.transactions().paused());
        engine(registry, "holdfast.transactions.held", "Unfinished transactions that are held after a restore",
                figures -> figures.transactions().held());
        engine(registry, "holdfast.transactions.oldest.seconds", "Age of the oldest unfinished transaction",
                figures -> seconds(figures.transactions().oldestUnfinishedMillis()));
        engine(registry, "holdfast.transactions.owed", "Transactions with a pending participant call",
                figures -> figures.calls().transactionsOwed());
        engine(registry, "holdfast.transactions.finished.kept", "Finished transactions kept in memory",
                figures -> figures.transactions().finishedKept());
        engine(registry, "holdfast.live.bytes", "Estimated memory used by unfinished transactions",
                figures -> figures.transactions().liveBytes());
        engine(registry, "holdfast.live.limit.bytes", "Maximum memory for unfinished transactions",
                figures -> figures.transactions().maxLiveBytes());
        engine(registry, "holdfast.locks.rows", "Rows locked by AT branches",
                figures -> figures.transactions().lockedRows());
        engine(registry, "holdfast.locks.waiting", "AT branches waiting for row locks",
                figures -> figures.transactions().waitingLockRequests());
    }

    private void storage(MeterRegistry registry) {
        engine(registry, "holdfast.commands.waiting", "Commands queued for the log",
                figures -> figures.storage().waiting());
        engine(registry, "holdfast.log.entries", "Sequence number of the last applied log entry",
                figures -> figures.storage().sequence());
        engine(registry, "holdfast.log.free.bytes", "Free space in the log",
                figures -> figures.storage().logFreeBytes());
        engine(registry, "holdfast.log.reserved.bytes", "Free log space below which new transactions are rejected",
                figures -> figures.storage().logReservedBytes());
        engine(registry, "holdfast.log.since.snapshot.bytes", "Log data written since the last snapshot",
                figures -> figures.storage().bytesSinceSnapshot());
        engine(registry, "holdfast.log.uncut.bytes", "Alias of holdfast_log_since_snapshot_bytes",
                figures -> figures.storage().bytesSinceSnapshot());
        engine(registry, "holdfast.store.free.bytes", "Free space on the data disk",
                figures -> figures.storage().storeFreeBytes());
        engine(registry, "holdfast.store.reserved.bytes", "Free disk space below which new transactions are rejected",
                figures -> figures.storage().storeReservedBytes());
        engine(registry, "holdfast.store.snapshots", "Snapshots taken since startup",
                figures -> figures.storage().snapshots());
        engine(registry, "holdfast.store.cuts", "Alias of holdfast_store_snapshots",
                figures -> figures.storage().snapshots());
        engine(registry, "holdfast.store.expired", "Finished transactions deleted by retention since startup",
                figures -> figures.storage().expired());
        engine(registry, "holdfast.store.expiry.age.seconds", "Seconds since retention cleanup last caught up",
                figures -> seconds(figures.storage().expiryAgeMillis()));
    }

    private void calls(MeterRegistry registry) {
        engine(registry, "holdfast.calls.inflight", "Participant calls in flight",
                figures -> figures.calls().inFlight());
        engine(registry, "holdfast.calls.waiting", "Due calls waiting for a free slot",
                figures -> figures.calls().waitingForRoom());
        engine(registry, "holdfast.calls.started", "Participant calls since startup",
                figures -> figures.calls().started());
        engine(registry, "holdfast.calls.failed", "Calls without a definite result since startup",
                figures -> figures.calls().failed());
        engine(registry, "holdfast.targets.open", "Participants whose circuit breaker is open",
                figures -> figures.calls().openTargets());
    }

    private void healing(MeterRegistry registry) {
        engine(registry, "holdfast.healing.looks", "Deadline and progress checks of transactions",
                figures -> figures.healing().looks());
        engine(registry, "holdfast.healing.cancelled", "Transactions cancelled because their deadline had passed",
                figures -> figures.healing().cancelled());
        engine(registry, "holdfast.healing.stuck", "Transactions detected as stuck",
                figures -> figures.healing().stuck());
    }

    private static double seconds(long millis) {
        return millis / 1_000.0;
    }

    private void engine(MeterRegistry registry, String name, String description,
            ToDoubleFunction<EngineFigures> figure) {
        Gauge.builder(name, () -> engine.get(figure)).description(description).strongReference(true)
                .register(registry);
    }

    private void lookups(MeterRegistry registry, String result, ToDoubleFunction<GidFigures> figure) {
        Gauge.builder("holdfast.store.gids.filter.lookups", () -> gids.get(figure))
                .description(
                        "Index files checked during gid lookups, by filter result")
                .tag("result", result).strongReference(true).register(registry);
    }

    private void level(MeterRegistry registry, String name, int level, ToDoubleFunction<GidFigures.Level> figure) {
        Gauge.builder(name,
                () -> gids.get(
                        all -> all.levels().stream().filter(one -> one.level() == level).mapToDouble(figure).sum()))
                .tag("level", Integer.toString(level)).strongReference(true).register(registry);
    }
}
