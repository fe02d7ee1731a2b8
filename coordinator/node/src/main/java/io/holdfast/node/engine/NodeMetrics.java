package io.holdfast.node.engine;

import io.holdfast.engine.EngineFigures;
import io.holdfast.engine.StorageException;
import io.holdfast.store.GidFigures;
import io.holdfast.store.RocksStore;
import io.micrometer.core.instrument.FunctionCounter;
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
        gauge(registry, "holdfast.transactions.unfinished", "Unfinished transactions",
                figures -> figures.transactions().unfinished());
        gauge(registry, "holdfast.transactions.unfinished.limit",
                "Maximum number of unfinished transactions",
                figures -> figures.transactions().maxUnfinished());
        gauge(registry, "holdfast.transactions.attention", "Unfinished transactions that need an operator's attention",
                figures -> figures.transactions().needAttention());
        gauge(registry, "holdfast.transactions.paused", "Unfinished transactions that are paused or held",
                figures -> figures.transactions().paused());
        gauge(registry, "holdfast.transactions.held", "Unfinished transactions that are held after a restore",
                figures -> figures.transactions().held());
        gauge(registry, "holdfast.transactions.oldest.seconds",
                "Age of the oldest unfinished transaction without a wait or delay",
                figures -> seconds(figures.transactions().oldestUnfinishedMillis()));
        gauge(registry, "holdfast.transactions.owed", "Transactions with a pending participant call",
                figures -> figures.calls().transactionsOwed());
        gauge(registry, "holdfast.transactions.finished.kept", "Finished transactions kept in memory",
                figures -> figures.transactions().finishedKept());
        gauge(registry, "holdfast.live.bytes", "Estimated memory used by unfinished transactions",
                figures -> figures.transactions().liveBytes());
        gauge(registry, "holdfast.live.limit.bytes", "Maximum memory for unfinished transactions",
                figures -> figures.transactions().maxLiveBytes());
        gauge(registry, "holdfast.locks.rows", "Rows locked by AT branches",
                figures -> figures.transactions().lockedRows());
        gauge(registry, "holdfast.locks.waiting", "AT branches waiting for row locks",
                figures -> figures.transactions().waitingLockRequests());
    }

    private void storage(MeterRegistry registry) {
        gauge(registry, "holdfast.commands.waiting", "Commands queued for the log",
                figures -> figures.storage().waiting());
        counter(registry, "holdfast.log.entries", "Sequence number of the last applied log entry",
                figures -> figures.storage().sequence());
        gauge(registry, "holdfast.log.free.bytes", "Free space in the log",
                figures -> figures.storage().logFreeBytes());
        gauge(registry, "holdfast.log.reserved.bytes", "Free log space below which new transactions are rejected",
                figures -> figures.storage().logReservedBytes());
        gauge(registry, "holdfast.log.since.snapshot.bytes", "Log data written since the last snapshot",
                figures -> figures.storage().bytesSinceSnapshot());
        gauge(registry, "holdfast.store.free.bytes", "Free space on the data disk",
                figures -> figures.storage().storeFreeBytes());
        gauge(registry, "holdfast.store.reserved.bytes", "Free disk space below which new transactions are rejected",
                figures -> figures.storage().storeReservedBytes());
        counter(registry, "holdfast.store.snapshots", "Snapshots taken since startup",
                figures -> figures.storage().snapshots());
        counter(registry, "holdfast.store.expired", "Finished transactions deleted by retention since startup",
                figures -> figures.storage().expired());
        gauge(registry, "holdfast.store.expiry.age.seconds", "Seconds since retention cleanup last caught up",
                figures -> seconds(figures.storage().expiryAgeMillis()));
    }

    private void calls(MeterRegistry registry) {
        gauge(registry, "holdfast.calls.inflight", "Participant calls in flight",
                figures -> figures.calls().inFlight());
        gauge(registry, "holdfast.calls.waiting", "Due calls waiting for a free slot",
                figures -> figures.calls().waitingForRoom());
        counter(registry, "holdfast.calls.started", "Participant calls since startup",
                figures -> figures.calls().started());
        counter(registry, "holdfast.calls.failed", "Calls without a definite result since startup",
                figures -> figures.calls().failed());
        gauge(registry, "holdfast.targets.open", "Participants whose circuit breaker is open",
                figures -> figures.calls().openTargets());
    }

    private void healing(MeterRegistry registry) {
        counter(registry, "holdfast.healing.looks", "Deadline and progress checks of transactions",
                figures -> figures.healing().looks());
        counter(registry, "holdfast.healing.cancelled", "Transactions cancelled because their deadline had passed",
                figures -> figures.healing().cancelled());
        counter(registry, "holdfast.healing.stuck", "Transactions detected as stuck",
                figures -> figures.healing().stuck());
    }

    private static double seconds(long millis) {
        return millis / 1_000.0;
    }

    private void gauge(MeterRegistry registry, String name, String description,
            ToDoubleFunction<EngineFigures> figure) {
        Gauge.builder(name, () -> engine.get(figure)).description(description).strongReference(true)
                .register(registry);
    }

    private void counter(MeterRegistry registry, String name, String description,
            ToDoubleFunction<EngineFigures> figure) {
        engine.whenKnown(() -> FunctionCounter.builder(name, engine, cached -> cached.get(figure))
                .description(description).register(registry));
    }

    private void lookups(MeterRegistry registry, String result, ToDoubleFunction<GidFigures> figure) {
        gids.whenKnown(() -> FunctionCounter
                .builder("holdfast.store.gids.filter.lookups", gids, cached -> cached.get(figure))
                .description("Index files checked during gid lookups, by filter result").tag("result", result)
                .register(registry));
    }

    private void level(MeterRegistry registry, String name, int level, ToDoubleFunction<GidFigures.Level> figure) {
        Gauge.builder(name,
                () -> gids.get(
                        all -> all.levels().stream().filter(one -> one.level() == level).mapToDouble(figure).sum()))
                .tag("level", Integer.toString(level)).strongReference(true).register(registry);
    }
}
