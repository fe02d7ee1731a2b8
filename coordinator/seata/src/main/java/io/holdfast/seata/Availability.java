package io.holdfast.seata;

import io.holdfast.seata.codec.FieldReader;
import io.holdfast.seata.codec.FieldWriter;
import io.holdfast.seata.translation.Reachability;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/** Tells whether a request of a client may have been lost because a node or a connection was down. Thread-safe. */
public final class Availability implements Reachability {

    /** A frozen node must not hold up a phase 2 call until that times out. */
    private static final long TIMEOUT_SECONDS = 3;
    /** A client needs up to 70 seconds to stop choosing a node. */
    private static final long REMOVAL_NOTICED_MILLIS = 120_000;
    /** Bounds the memory. Applications that share a slot only see additional interruptions. */
    private static final int SLOTS = 16_384;

    private final Cluster cluster;
    private final InstantSource clock;
    private final AtomicLongArray disconnectedWallMillis = new AtomicLongArray(SLOTS);
    private List<String> knownNodes;
    private final AtomicLong othersInterruptedWallMillis = new AtomicLong();
    private CompletableFuture<Void> currentRound = CompletableFuture.allOf();
    private @Nullable CompletableFuture<Void> nextRound;
    private volatile long stableSinceWallMillis;

    public Availability(Cluster cluster, InstantSource clock) {
        this.cluster = cluster;
        this.clock = clock;
        this.knownNodes = cluster.others();
        this.stableSinceWallMillis = clock.millis();
    }

    /** Observes the members and their interruptions. Call it every second. */
    public void poll() {
        var unused = refresh();
    }

    private CompletableFuture<Void> refresh() {
        return CompletableFuture.allOf(observeMembers().stream()
                .map(node -> CompletableFuture.completedFuture(queryOf(ANY_APPLICATION))
                        .thenCompose(query -> cluster.send(node, Cluster.Relay.OPENED, query))
                        .thenApply(body -> new FieldReader(body).int64()).orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                        .exceptionally(unreachable -> clock.millis() + TimeUnit.SECONDS.toMillis(TIMEOUT_SECONDS))
                        .thenAccept(wallMillis -> othersInterruptedWallMillis.accumulateAndGet(wallMillis, Math::max)))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Every commit asks this, so concurrent callers share their queries. */
    private CompletableFuture<Boolean> areAllConnectedSince(long wallMillis) {
        return lastKnownInterruption() > wallMillis
                ? CompletableFuture.completedFuture(false)
                : freshRound().thenApply(refreshed -> lastKnownInterruption() <= wallMillis);
    }

    /** A round in progress may be outdated, so the callers that arrive during it share the next one. */
    private synchronized CompletableFuture<Void> freshRound() {
        if (nextRound != null) {
            return nextRound;
        }
        if (currentRound.isDone()) {
            return startRound();
        }
        nextRound = currentRound.thenComposeAsync(previous -> startRound());
        return nextRound;
    }

    private synchronized CompletableFuture<Void> startRound() {
        nextRound = null;
        currentRound = refresh();
        return currentRound;
    }

    private long lastKnownInterruption() {
        return Math.max(othersInterruptedWallMillis.get(), lastInterruptionOf(ANY_APPLICATION));
    }

    private long lastInterruptionOf(String application) {
        return Math.max(stableSinceWallMillis, disconnectedWallMillis.get(slotOf(application)));
    }

    private static byte[] queryOf(String application) {
        return new FieldWriter().text16(application).toBytes();
    }

    /** Notices removed nodes, and returns the other members. */
    private synchronized List<String> observeMembers() {
        List<String> current = cluster.others();
        if (!current.containsAll(knownNodes)) {
            stableSinceWallMillis = clock.millis() + REMOVAL_NOTICED_MILLIS;
        }
        knownNodes = current;
        return current;
    }

    void disconnected(String application) {
        disconnectedWallMillis.accumulateAndGet(slotOf(application), clock.millis(), Math::max);
        // A health check closes its connection without a registration.
        if (!application.isEmpty()) {
            disconnectedWallMillis.accumulateAndGet(slotOf(ANY_APPLICATION), clock.millis(), Math::max);
        }
    }

    private static int slotOf(String application) {
        return Math.floorMod(application.hashCode(), SLOTS);
    }

    /** The response to {@link Cluster.Relay#OPENED}, whose query is empty or names an application. */
    byte[] opened(byte[] query) {
        return new FieldWriter().int64(lastInterruption(query)).toBytes();
    }

    private long lastInterruption(byte[] query) {
        return query.length == 0
                ? stableSinceWallMillis
                : lastInterruptionOf(new FieldReader(query).text16());
    }

    /** Whether the port of every node has been open since that time. It never fails. */
    public CompletableFuture<Boolean> isUninterruptedSince(long wallMillis) {
        return askAll(new byte[0], wallMillis);
    }

    @Override
    public CompletableFuture<Boolean> isConnectedSince(String application, long wallMillis) {
        return application.equals(ANY_APPLICATION)
                ? areAllConnectedSince(wallMillis)
                : askAll(queryOf(application), wallMillis);
    }

    private CompletableFuture<Boolean> askAll(byte[] query, long wallMillis) {
        List<String> others = observeMembers();
        CompletableFuture<Boolean> all = CompletableFuture.completedFuture(lastInterruption(query) <= wallMillis);
        for (String node : others) {
            all = all.thenCombine(cluster.send(node, Cluster.Relay.OPENED, query)
                    .thenApply(body -> new FieldReader(body).int64() <= wallMillis).exceptionally(unreachable -> false),
                    Boolean::logicalAnd);
        }
        return all.completeOnTimeout(false, TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }
}
