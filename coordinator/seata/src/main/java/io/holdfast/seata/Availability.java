package io.holdfast.seata;

import io.holdfast.seata.codec.FieldReader;
import io.holdfast.seata.codec.FieldWriter;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Tells whether a request of a client may have been lost because a node was down. Thread-safe. */
public final class Availability {

    /** A frozen node must not hold up a phase 2 call until that times out. */
    private static final long TIMEOUT_SECONDS = 3;

    private final Cluster cluster;
    private final long openedWallMillis;

    public Availability(Cluster cluster, long openedWallMillis) {
        this.cluster = cluster;
        this.openedWallMillis = openedWallMillis;
    }

    /** The response to {@link Cluster.Relay#OPENED}. */
    byte[] opened() {
        return new FieldWriter().int64(openedWallMillis).toBytes();
    }

    /** Whether the port of every node has been open since that time. It never fails. */
    public CompletableFuture<Boolean> isUninterruptedSince(long wallMillis) {
        CompletableFuture<Boolean> all = CompletableFuture.completedFuture(openedWallMillis <= wallMillis);
        for (String node : cluster.others()) {
            all = all.thenCombine(cluster.send(node, Cluster.Relay.OPENED, new byte[0])
                    .thenApply(body -> new FieldReader(body).int64() <= wallMillis).exceptionally(unreachable -> false),
                    Boolean::logicalAnd);
        }
        return all.completeOnTimeout(false, TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }
}
