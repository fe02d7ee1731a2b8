package io.holdfast.admin.monitoring;

import io.holdfast.engine.EngineFigures;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the figures of the server every two seconds, and logs when a problem begins and when it ends. So the handling of requests and
 * calls costs nothing extra. Runs on its own thread.
 */
public final class Watch implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Watch.class);
    private static final long LOOK_MILLIS = 2_000;
    private static final long FIGURES_MILLIS = 5_000;
    /** A leader normally hears from each member several times a second. */
    private static final long SILENT_MILLIS = 5_000;
    /** Limit for participants and members with their own incident at the same time. */
    private static final int MAX_NAMED = 100;

    private final Sources sources;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Map<String, LoggedProblem> bounds = new HashMap<>();
    private final Map<String, LoggedProblem> participants = new HashMap<>();
    private final Map<String, LoggedProblem> members = new HashMap<>();
    private final LoggedProblem refusals = new LoggedProblem(LOG,
            "requests are being rejected with status 429: see the responses for the reason",
            "requests are no longer being rejected");
    private final LoggedProblem leaderless = new LoggedProblem(LOG,
            "the cluster has no leader: requests are delayed or fail",
            "the cluster has a leader again");
    private final LoggedProblem crowd = new LoggedProblem(LOG,
            "connection limit reached: closing idle connections to accept new ones; check ulimit -n",
            "the number of connections is below the limit again");
    private long refusedBefore;
    private long crowdedBefore;

    /**
     * The figures to check.
     *
     * @param figures   of the engine; may fail while there is none
     * @param refused   requests refused since the start
     * @param crowded   connections closed and requests refused since the start because of too many connections
     * @param leads     whether this node takes commands itself
     * @param hasLeader whether requests can be served
     * @param silent    on the leader: milliseconds since each other member was last heard
     */
    public record Sources(Supplier<CompletableFuture<EngineFigures>> figures, LongSupplier refused,
            LongSupplier crowded, BooleanSupplier leads, BooleanSupplier hasLeader,
            Supplier<Map<String, Long>> silent) {}

    /** Checks nothing before {@link #start}. */
    public Watch(Sources sources) {
        this.sources = sources;
    }

    /** Starts the checks. */
    public Watch start() {
        Thread.ofPlatform().daemon().name("holdfast-watch").start(this::lookAgainAndAgain);
        return this;
    }

    private void lookAgainAndAgain() {
        try {
            while (!stopped.await(LOOK_MILLIS, TimeUnit.MILLISECONDS)) {
                look(System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.atError().setCause(e).log("health monitoring has stopped: this is a bug");
        }
    }

    public void look(long nowNanos) throws InterruptedException {
        long refused = sources.refused.getAsLong();
        long crowded = sources.crowded.getAsLong();
        crowd.seen(crowded > crowdedBefore, nowNanos, 0, Map.of());
        crowdedBefore = crowded;
        leaderless.seen(!sources.hasLeader.getAsBoolean(), nowNanos, 0, Map.of());
        Set<String> silent = new HashSet<>();
        sources.silent.get().forEach((member, millis) -> {
            if (millis > SILENT_MILLIS) {
                silent.add(member);
            }
        });
        each(members, "member", silent, "a cluster node is unreachable",
                "a cluster node is reachable again, or this node is no longer the leader", nowNanos);
        EngineFigures figures = figures();
        if (figures != null) {
            bounds(figures, nowNanos, refused);
            each(participants, "participant", Set.copyOf(figures.calls().unreachable()),
                    "a participant is unreachable: its calls are deferred",
                    "a participant is reachable again, or has no more pending calls", nowNanos);
        }
        boolean hasReason = bounds.values().stream().anyMatch(LoggedProblem::isOn);
        refusals.seen(refused > refusedBefore && !hasReason, nowNanos, refused, Map.of());
        refusedBefore = refused;
    }

    private @Nullable EngineFigures figures() throws InterruptedException {
        try {
            return sources.figures.get().get(FIGURES_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return null;
        }
    }

    private void bounds(EngineFigures figures, long nowNanos, long refused) {
        EngineFigures.Storage storage = figures.storage();
        EngineFigures.Transactions transactions = figures.transactions();
        low("the data disk is almost full (store.minFreeBytes)", storage.storeFreeBytes(),
                storage.storeReservedBytes(), nowNanos, refused);
        low("the log is almost full", storage.logFreeBytes(), storage.logReservedBytes(), nowNanos, refused);
        high("there are too many unfinished transactions (limits.maxUnfinished)", transactions.unfinished(),
                transactions.maxUnfinished(), nowNanos, refused);
        high("unfinished transactions use too much memory (limits.maxLiveBytes)", transactions.liveBytes(),
                transactions.maxLiveBytes(), nowNanos, refused);
    }

    private void low(String reason, long free, long reserved, long nowNanos, long refused) {
        bound(reason).seen(free < reserved, nowNanos, refused, Map.of("freeBytes", free, "reservedBytes", reserved));
    }

    private void high(String reason, long value, long limit, long nowNanos, long refused) {
        // Every node of a group has the same transactions, so only the leader reports this.
        bound(reason).seen(value >= limit && sources.leads.getAsBoolean(), nowNanos, refused,
                Map.of("value", value, "limit", limit));
    }

    private LoggedProblem bound(String reason) {
        return bounds.computeIfAbsent(reason,
                key -> new LoggedProblem(LOG, "this node rejects new transactions: " + key,
                        "this node accepts new transactions again; resolved: " + key));
    }

    /** Keeps an incident for each name with a present or recent problem. */
    private static void each(Map<String, LoggedProblem> known, String field, Set<String> wrong, String begins,
            String ends,
            long nowNanos) {
        for (String name : wrong) {
            if (known.size() < MAX_NAMED) {
                known.computeIfAbsent(name, key -> new LoggedProblem(LOG, begins, ends));
            }
        }
        known.entrySet().removeIf(entry -> {
            entry.getValue().seen(wrong.contains(entry.getKey()), nowNanos, 0, Map.of(field, entry.getKey()));
            return !entry.getValue().isOn();
        });
    }

    @Override
    public void close() {
        stopped.countDown();
    }
}
