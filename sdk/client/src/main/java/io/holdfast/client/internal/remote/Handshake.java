package io.holdfast.client.internal.remote;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.internal.ContextKeys;
import io.holdfast.api.internal.MessageLabels;
import io.holdfast.api.internal.TenantNames;
import io.holdfast.client.internal.link.Identity;
import io.holdfast.client.internal.link.Link;
import io.holdfast.client.internal.link.NoAnswerException;
import io.holdfast.rpc.v1.CoordinatorGrpc;
import io.holdfast.rpc.v1.HelloReply;
import io.holdfast.rpc.v1.HelloRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Calls {@code Hello} when its reply is first needed, and then keeps the reply current. The last reply stays valid during an outage.
 * Thread-safe.
 */
final class Handshake implements Identity {

    /** Bounds how long a key is used after its token was removed, and how late an upgrade of the coordinator is noticed. */
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(5);
    /** A request that can proceed without the reply waits for at most this fraction of its own time limit. */
    private static final int WAIT_DIVISOR = 4;
    /** Named tokens and JWTs. Any other token is the coordinator's own. */
    private static final List<String> TENANT_TOKEN_PREFIXES = List.of("hf_", "eyJ");

    private record Grant(String tenant, ContextKeys keys) {}

    private final List<Node> nodes;
    private final boolean hasToken;
    private final boolean mayHaveTenant;
    private volatile List<String> features = List.of();
    private volatile @Nullable Grant grant;
    private volatile boolean hasWaited;
    private volatile @Nullable Query latest;
    private final AtomicReference<@Nullable Node> leader = new AtomicReference<>();

    Handshake(List<Node> nodes, @Nullable String token) {
        this.nodes = nodes;
        this.hasToken = token != null;
        this.mayHaveTenant = token != null && TENANT_TOKEN_PREFIXES.stream().anyMatch(token::startsWith);
    }

    /** @param limit the time limit of the request that would use the feature */
    boolean supports(String feature, Duration limit) {
        awaitOnce(limit);
        return features.contains(feature);
    }

    /** As {@link #supports}, for an optimization: it never waits for the reply. */
    boolean isKnownToSupport(String feature) {
        keepCurrent();
        return features.contains(feature);
    }

    /** The node that has reported itself as the leader since the last call, if any. */
    @Nullable
    Node takeLeader() {
        keepCurrent();
        return leader.getAndSet(null);
    }

    private void keepCurrent() {
        if (latest == null) {
            query();
        }
    }

    /** An older node has rejected a field. No optional feature is used until the next reply. */
    void forgetFeatures() {
        features = List.of();
    }

    @Override
    public @Nullable String tenant(Duration limit) {
        Grant known = mayHaveTenant ? awaitGrant(limit) : null;
        return known == null || known.tenant().isEmpty() ? null : known.tenant();
    }

    @Override
    public boolean isNamed() {
        return mayHaveTenant;
    }

    @Override
    public void awaitFirstReply() {
        awaitOnce(Link.ANSWER_LIMIT);
    }

    @Override
    public boolean hasDeclaredTenants() {
        return features.contains("tenants");
    }

    @Override
    public boolean honorsAfterCommit(Duration limit) {
        return awaitGrant(limit.dividedBy(WAIT_DIVISOR)) != null
                && features.contains(MessageLabels.AFTER_COMMIT_FEATURE);
    }

    @Override
    public boolean canSee(String gid) {
        if (!mayHaveTenant) {
            return true;
        }
        Grant known = awaitGrant(Link.ANSWER_LIMIT);
        return known != null && (known.tenant().isEmpty() || TenantNames.owns(known.tenant(), gid));
    }

    @Override
    public ContextKeys contextKeys() {
        // The coordinator can verify a signature made with its own token, so only the other tokens depend on keys.
        if (mayHaveTenant) {
            return keysOf(awaitGrant(Link.ANSWER_LIMIT.dividedBy(WAIT_DIVISOR)));
        }
        awaitOnce(Link.ANSWER_LIMIT);
        return keysOf(grant);
    }

    @Override
    public ContextKeys reloadContextKeys() {
        Query query = query();
        query.await(Link.ANSWER_LIMIT.dividedBy(WAIT_DIVISOR));
        String problem = query.problem;
        if (problem != null) {
            throw new NoAnswerException(false, "the context keys are unavailable: " + problem, null);
        }
        return keysOf(grant);
    }

    private static ContextKeys keysOf(@Nullable Grant known) {
        return known == null ? ContextKeys.NONE : known.keys();
    }

    /** Called every second. An idle service needs current keys too, for its next request. */
    synchronized void refresh() {
        if (latest != null
                && (grant == null || System.nanoTime() - latest.startedNanos >= REFRESH_INTERVAL.toNanos())) {
            query();
        }
    }

    private void awaitOnce(Duration limit) {
        if (!hasWaited) {
            awaitGrant((limit.compareTo(Link.ANSWER_LIMIT) < 0 ? limit : Link.ANSWER_LIMIT).dividedBy(WAIT_DIVISOR));
            hasWaited = true;
        }
    }

    private @Nullable Grant awaitGrant(Duration limit) {
        if (grant == null) {
            query().await(limit);
        }
        return grant;
    }

    /** Concurrent callers share one query. */
    private synchronized Query query() {
        if (latest != null && !latest.isDone()) {
            return latest;
        }
        Query query = new Query();
        latest = query;
        // The deadline and cancellation of an application's gRPC call must not end a shared query.
        Context.ROOT.run(() -> nodes.forEach(node -> CoordinatorGrpc.newStub(node.channel())
                .withDeadlineAfter(Link.ANSWER_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
                .hello(HelloRequest.getDefaultInstance(), query.replyOf(node))));
        return query;
    }

    /** Asks all nodes and uses the first reply, so that an unresponsive node causes no delay. */
    private final class Query {
        private final long startedNanos = System.nanoTime();
        private final CountDownLatch done = new CountDownLatch(1);
        /** Null once a node has replied. */
        private volatile @Nullable String problem = "the coordinator did not respond";
        private int failures;

        boolean isDone() {
            return done.getCount() == 0;
        }

        void await(Duration limit) {
            try {
                var unused = done.await(limit.toNanos(), TimeUnit.NANOSECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        StreamObserver<HelloReply> replyOf(Node node) {
            return new StreamObserver<>() {
                @Override
                public void onNext(HelloReply reply) {
                    if (reply.getIsLeader()) {
                        leader.set(node);
                    }
                    replied(reply);
                }

                @Override
                public void onError(Throwable failure) {
                    failed(failure);
                }

                @Override
                public void onCompleted() {
                    // The reply has completed the query.
                }
            };
        }

        private void replied(HelloReply reply) {
            complete(List.copyOf(reply.getFeaturesList()),
                    new Grant(reply.getTenant(), new ContextKeys(reply.getTenant(),
                            reply.getContextKeysList().stream().map(ByteString::toByteArray).toList())));
        }

        private synchronized void failed(Throwable failure) {
            StatusRuntimeException status = Status.fromThrowable(failure)
                    .asRuntimeException(Status.trailersFromThrowable(failure));
            // An older coordinator denies unknown methods to the clients of a trusted network.
            if (RemoteLink.isUnsupported(status) || !hasToken && isDenied(status.getStatus().getCode())) {
                // If an older node leads during an upgrade, tenant and keys still apply.
                Grant known = grant;
                complete(List.of(), known == null ? new Grant("", ContextKeys.NONE) : known);
            } else if (++failures == nodes.size() && !isDone()) {
                problem = RemoteLink.reason(status);
                done.countDown();
            }
        }

        private static boolean isDenied(Status.Code code) {
            return code == Status.Code.UNAUTHENTICATED || code == Status.Code.PERMISSION_DENIED;
        }

        private synchronized void complete(List<String> listed, Grant granted) {
            if (!isDone()) {
                features = listed;
                grant = granted;
                problem = null;
                done.countDown();
            }
        }
    }
}
