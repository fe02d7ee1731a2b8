package io.holdfast.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpMethod;
import io.holdfast.api.ErrorCode;
import io.holdfast.migration.journal.Leases;
import io.holdfast.migration.json.JsonCodec;
import io.holdfast.migration.settings.Settings;
import io.holdfast.router.internal.dtm.Http;
import io.holdfast.router.internal.journal.Database;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Determines whether an engine has a gid: by a query while it is responsive, otherwise from its index. Thread-safe. */
final class GidLookup implements AutoCloseable {

    /** An engine that takes longer counts as down, so that its index can stand in for it. */
    static final Duration OUTAGE_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration FULL_TIMEOUT = Duration.ofSeconds(3);
    private static final long PROBE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Map<Upstream, GidIndex> indexes = new HashMap<>();
    private final Set<Upstream> unresponsive = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;

    GidLookup(Database database, Leases leases, Settings settings, List<Upstream> upstreams) {
        upstreams.stream().filter(Upstream::isActive).forEach(upstream -> indexes.put(upstream,
                new GidIndex(database, leases, settings.service(), upstream, settings.keep())));
    }

    /** Opens connections and gives small engines time to be indexed, so that the first requests are served like later ones. */
    void warmUp() throws InterruptedException {
        for (Map.Entry<Upstream, GidIndex> entry : indexes.entrySet()) {
            if (!responds(entry.getKey(), FULL_TIMEOUT)) {
                suspend(entry.getKey());
            }
            entry.getValue().awaitFirstScan(FULL_TIMEOUT.multipliedBy(3));
        }
    }

    Presence find(Upstream upstream, String gid, Phase phase) {
        GidIndex index = indexes.get(upstream);
        if (index == null) {
            return Presence.ABSENT;
        }
        Presence known = find(upstream, index, gid, phase);
        return known == Presence.UNKNOWN ? query(upstream, gid) : known;
    }

    /** Returns whether an engine that has direct callers is known to have a gid. */
    boolean ranDirectly(Upstream upstream, String gid, Phase phase) {
        GidIndex index = indexes.get(upstream);
        return index != null && index.hasDirectCallers() && find(upstream, index, gid, phase) == Presence.PRESENT;
    }

    private Presence find(Upstream upstream, GidIndex index, String gid, Phase phase) {
        if (isResponsive(upstream)) {
            Presence live = query(upstream, gid, OUTAGE_TIMEOUT);
            if (live != Presence.UNKNOWN) {
                return live;
            }
            suspend(upstream);
        }
        return index.find(gid, phase);
    }

    /** Queries the engine itself. */
    static Presence query(Upstream upstream, String gid) {
        return query(upstream, gid, FULL_TIMEOUT);
    }

    private static Presence query(Upstream upstream, String gid, Duration timeout) {
        String status = status(upstream, gid, timeout);
        return status == null ? Presence.UNKNOWN : status.isEmpty() ? Presence.ABSENT : Presence.PRESENT;
    }

    /** Returns dtm's status of a transaction: empty if the engine does not have it, null if the engine does not respond. */
    static @Nullable String status(Upstream upstream, String gid, Duration timeout) {
        JsonNode transaction = stored(upstream, gid, timeout);
        return transaction == null ? null : transaction.isEmpty() ? "" : transaction.path("status").asText("unknown");
    }

    /** Returns the engine's record of a transaction: empty if it has none, null if it does not respond. */
    static @Nullable JsonNode stored(Upstream upstream, String gid, Duration timeout) {
        Reply reply = upstream.send(new Protocol.Rest(false),
                AggregatedHttpRequest.of(HttpMethod.GET, Call.REST + "query?gid=" + Http.encoded(gid)), timeout);
        if (reply.kind() != Reply.Kind.SUCCESS) {
            return reply.code().equals(ErrorCode.INVALID.wireName()) ? MissingNode.getInstance() : null;
        }
        JsonNode body = JsonCodec.readOrMissing(reply.response().content().array());
        return body.isObject() ? body.path("transaction") : null;
    }

    static boolean responds(Upstream upstream, Duration timeout) {
        return query(upstream, "holdfast-route-probe", timeout) != Presence.UNKNOWN;
    }

    boolean isResponsive(Upstream upstream) {
        return upstream.isActive() && !unresponsive.contains(upstream);
    }

    /** Opens the circuit breaker of an engine until a background probe succeeds. */
    void suspend(Upstream upstream) {
        if (unresponsive.add(upstream)) {
            Thread.ofVirtual().name("holdfast-engine-probe").start(() -> {
                try {
                    while (!isClosed && !responds(upstream, OUTAGE_TIMEOUT)) {
                        LockSupport.parkNanos(PROBE_NANOS);
                    }
                } finally {
                    unresponsive.remove(upstream);
                }
            });
        }
    }

    @Override
    public void close() {
        isClosed = true;
        indexes.values().forEach(GidIndex::close);
    }
}
