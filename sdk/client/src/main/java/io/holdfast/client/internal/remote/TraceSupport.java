package io.holdfast.client.internal.remote;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.holdfast.rpc.v1.CoordinatorGrpc;
import io.holdfast.rpc.v1.HelloReply;
import io.holdfast.rpc.v1.HelloRequest;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Finds out with {@code Hello} whether the coordinator accepts trace fields, when a request first has some. Thread-safe. */
final class TraceSupport {

    private static final String FEATURE = "trace-context";
    private static final Duration HELLO_LIMIT = Duration.ofSeconds(10);
    private static final Duration RETRY_AFTER_OUTAGE = Duration.ofSeconds(1);
    /** The coordinator may be upgraded while this client runs. */
    private static final Duration RETRY_AFTER_REFUSAL = Duration.ofSeconds(30);
    /** A request waits for at most this fraction of its own time limit. */
    private static final int WAIT_DIVISOR = 4;
    private static final Set<Status.Code> OUTAGES = Set.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED,
            Status.Code.CANCELLED);

    private final List<Node> nodes;
    /** Only the first query delays requests. */
    private final CountDownLatch firstResult = new CountDownLatch(1);
    private volatile boolean isAccepted;
    private long nextQueryNanos = System.nanoTime();
    private int unanswered;

    TraceSupport(List<Node> nodes) {
        this.nodes = nodes;
    }

    /** @param limit the time limit of the request that would carry the fields */
    boolean isAccepted(Duration limit) {
        if (isAccepted) {
            return true;
        }
        if (startQuery()) {
            nodes.forEach(node -> CoordinatorGrpc.newStub(node.channel())
                    .withDeadlineAfter(HELLO_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
                    .hello(HelloRequest.getDefaultInstance(), new Response()));
        }
        try {
            if (!firstResult.await(Math.min(limit.toMillis(), HELLO_LIMIT.toMillis()) / WAIT_DIVISOR,
                    TimeUnit.MILLISECONDS)) {
                firstResult.countDown();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return isAccepted;
    }

    /** During a rolling upgrade, a request can reach an older node. That node rejects it before it has any effect. */
    <Q, R> R send(Q traced, Q plain, Function<Q, R> call) {
        try {
            return call.apply(traced);
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() != Status.Code.INVALID_ARGUMENT
                    || !isUnknownField(e.getStatus().getDescription()) || traced.equals(plain)) {
                throw e;
            }
            learned(false);
            return call.apply(plain);
        }
    }

    static boolean isUnknownField(@Nullable String refusal) {
        return refusal != null && refusal.startsWith("unknown field");
    }

    private synchronized boolean startQuery() {
        long now = System.nanoTime();
        if (unanswered > 0 || now - nextQueryNanos < 0) {
            return false;
        }
        unanswered = nodes.size();
        nextQueryNanos = now + RETRY_AFTER_OUTAGE.toNanos();
        return true;
    }

    private synchronized void learned(boolean hasFeature) {
        isAccepted = hasFeature;
        nextQueryNanos = System.nanoTime() + RETRY_AFTER_REFUSAL.toNanos();
        firstResult.countDown();
    }

    private synchronized void ended() {
        if (--unanswered == 0) {
            firstResult.countDown();
        }
    }

    private final class Response implements StreamObserver<HelloReply> {
        @Override
        public void onNext(HelloReply reply) {
            learned(reply.getFeaturesList().contains(FEATURE));
        }

        @Override
        public void onError(Throwable failure) {
            if (!OUTAGES.contains(Status.fromThrowable(failure).getCode())) {
                learned(false);
            }
            ended();
        }

        @Override
        public void onCompleted() {
            ended();
        }
    }
}
