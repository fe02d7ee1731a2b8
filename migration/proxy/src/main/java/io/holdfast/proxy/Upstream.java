package io.holdfast.proxy;

import com.linecorp.armeria.common.AggregatedHttpRequest;
import io.holdfast.migration.settings.EngineAccess;
import io.holdfast.migration.settings.UpstreamSettings;
import io.holdfast.migration.web.EngineConnections;
import io.holdfast.router.internal.dtm.DtmClient;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** Sends requests to an engine, failing over between its nodes. Thread-safe. */
final class Upstream implements AutoCloseable {

    /** The last reply, and whether an earlier attempt may have been executed. */
    record Delivery(Reply reply, boolean wasResent) {}

    /** Longer than an engine waits for the result of a transaction. */
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(40);
    /** After this time, a request that should not block is also sent to the next node of a cluster. */
    private static final Duration NODE_TIMEOUT = Duration.ofSeconds(3);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final EngineAccess access;
    private final boolean isRetired;
    private final EngineConnections connections;
    private final List<Node> httpNodes;
    private final List<Node> grpcNodes;
    private final AtomicInteger preferred = new AtomicInteger();

    Upstream(EngineAccess access, List<EngineAccess> all, boolean isRetired) {
        this.access = access;
        this.isRetired = isRetired;
        connections = new EngineConnections(access);
        ForwardedHeaders headers = ForwardedHeaders.of(access, all);
        httpNodes = connections.httpNodes().stream().map(url -> new Node(url, isHoldfast(), connections, headers))
                .toList();
        grpcNodes = connections.grpcNodes().isEmpty()
                ? httpNodes
                : connections.grpcNodes().stream().map(url -> new Node(url, true, connections, headers)).toList();
    }

    boolean isCluster() {
        return httpNodes.size() > 1;
    }

    String name() {
        return access.settings().name();
    }

    boolean isHoldfast() {
        return access.settings().kind() == UpstreamSettings.Kind.HOLDFAST;
    }

    /** Returns whether the engine takes part in gid lookups and topic changes. */
    boolean isActive() {
        return !isRetired && !access.settings().isReading();
    }

    DtmClient client() {
        return new DtmClient(access.http());
    }

    /**
     * Forwards a call. dtm receives it at most once, because a second {@code submit} makes a TCC succeed without its pending Confirms.
     *
     * @param readyTimeout how long to retry while nodes respond that they are not ready
     * @param lostTimeout  how long to retry on Holdfast once a response has been lost
     */
    Delivery forward(Call call, Duration readyTimeout, Duration lostTimeout) {
        List<Node> nodes = nodes(call.protocol());
        boolean canResend = isHoldfast() && (call.operation().isTransactional() || call.operation() == Operation.QUERY);
        AggregatedHttpRequest request = DtmTraceHeaders.propagate(call, access.settings().optionsLength());
        long began = System.nanoTime();
        Reply lost = null;
        while (true) {
            boolean canSkipNode = canResend && lost == null && nodes.size() > 1 && !call.waitsForResult();
            Reply reply = send(call.protocol(), request, canSkipNode ? NODE_TIMEOUT : RESPONSE_TIMEOUT);
            boolean isRetriable = reply.kind() == Reply.Kind.NOT_READY
                    || (canResend && reply.kind() == Reply.Kind.LOST);
            if (reply.kind() == Reply.Kind.LOST) {
                lost = reply;
            }
            if (!isRetriable || System.nanoTime() - began >= (lost == null ? readyTimeout : lostTimeout).toNanos()) {
                // A refusal says nothing about an earlier attempt.
                return new Delivery(
                        lost != null && reply.hadNoEffect() ? lost : FalseFailures.verify(call, this, reply),
                        lost != null);
            }
            LockSupport.parkNanos(RETRY_NANOS);
        }
    }

    /** Tries the nodes in turn until one may have executed the request. */
    Reply send(Protocol protocol, AggregatedHttpRequest request, Duration timeout) {
        List<Node> nodes = nodes(protocol);
        int first = preferred.get();
        Reply refusal = null;
        for (int i = 0; i < nodes.size(); i++) {
            Reply reply = nodes.get(Math.floorMod(first + i, nodes.size())).send(protocol, request, timeout);
            boolean isDown = reply.kind() == Reply.Kind.UNREACHABLE || reply.kind() == Reply.Kind.NOT_READY;
            if (isDown || reply.kind() == Reply.Kind.LOST) {
                preferred.compareAndSet(first + i, first + i + 1);
            }
            if (!isDown) {
                return reply;
            }
            if (refusal == null || reply.kind() == Reply.Kind.NOT_READY) {
                refusal = reply;
            }
        }
        return Objects.requireNonNull(refusal, "an upstream has at least one node");
    }

    private List<Node> nodes(Protocol protocol) {
        return protocol instanceof Protocol.Grpc ? grpcNodes : httpNodes;
    }

    @Override
    public void close() {
        connections.close();
    }
}
