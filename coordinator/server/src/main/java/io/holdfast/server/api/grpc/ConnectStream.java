package io.holdfast.server.api.grpc;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.holdfast.rpc.v1.ClientFrame;
import io.holdfast.rpc.v1.ServerFrame;
import io.holdfast.rpc.v1.StreamReply;
import io.holdfast.rpc.v1.StreamRequest;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * One stream of frames. Requests begin in the order in which they arrive, and are answered in the order in which they finish. Answers that
 * are ready at the same time share a frame.
 * <p>
 * The number of requests in progress is bounded: a request counts from its frame until its answer has been written. Above the limit the
 * server reads no further frame, so that flow control stops a client that does not read. Owned by an event loop; answers come from any
 * thread.
 */
final class ConnectStream implements StreamObserver<ClientFrame> {

    static final int MAX_REQUESTS_PER_FRAME = 1_000;
    /** Below this number the server reads the next frame. */
    static final int ENOUGH_UNDER_WAY = 4_096;
    private static final int MAX_REPLIES_PER_FRAME = 1_000;
    /** Clients usually accept messages of up to 4 MiB. */
    private static final int MAX_FRAME_BYTES = 1 << 20;
    private static final long REVOCATION_GRACE_MILLIS = 250;

    private final ServerCallStreamObserver<ServerFrame> to;
    private final Executor loop;
    private final Handler handler;
    private final Queue<StreamReply> done = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean flushIsDue = new AtomicBoolean();
    /** Requests without an answer. */
    private final Set<Long> underWay = new HashSet<>();
    private boolean frameRequested;
    private boolean clientIsDone;
    private boolean serverStops;
    private boolean isRevoked;
    private boolean over;

    /** Runs a request. It calls back once, from any thread, at once or later. */
    interface Handler {
        void handle(StreamRequest request, Consumer<StreamReply.Builder> answer);
    }

    ConnectStream(ServerCallStreamObserver<ServerFrame> to, Executor loop, Handler handler) {
        this.to = to;
        this.loop = loop;
        this.handler = handler;
    }

    /** Before the call begins. */
    void start() {
        to.disableAutoRequest();
        to.setOnReadyHandler(this::flush);
        to.setOnCancelHandler(() -> loop.execute(() -> over = true));
        requestFrame();
    }

    @Override
    public void onNext(ClientFrame frame) {
        frameRequested = false;
        if (over) {
            return;
        }
        if (frame.getRequestsCount() > MAX_REQUESTS_PER_FRAME) {
            fail("a frame has " + frame.getRequestsCount() + " requests; allowed: at most " + MAX_REQUESTS_PER_FRAME);
            return;
        }
        for (StreamRequest request : frame.getRequestsList()) {
            if (!underWay.add(request.getRequestId())) {
                fail("request_id " + request.getRequestId() + " is already used by a pending request");
                return;
            }
            handler.handle(request, reply -> answered(reply.setRequestId(request.getRequestId()).build()));
        }
        requestFrame();
    }

    /** Called from any thread. */
    private void answered(StreamReply reply) {
        done.add(reply);
        if (flushIsDue.compareAndSet(false, true)) {
            loop.execute(this::flush);
        }
    }

    private void flush() {
        flushIsDue.set(false);
        while (!over && to.isReady() && !done.isEmpty()) {
            to.onNext(nextFrame());
        }
        requestFrame();
        endIfNothingIsLeft();
    }

    private ServerFrame nextFrame() {
        ServerFrame.Builder frame = ServerFrame.newBuilder();
        long bytes = 0;
        while (frame.getRepliesCount() < MAX_REPLIES_PER_FRAME && bytes < MAX_FRAME_BYTES) {
            StreamReply reply = done.poll();
            if (reply == null) {
                break;
            }
            underWay.remove(reply.getRequestId());
            bytes += reply.getSerializedSize();
            frame.addReplies(reply);
        }
        return frame.build();
    }

    private void requestFrame() {
        if (!over && !clientIsDone && !serverStops && !isRevoked && !frameRequested
                && underWay.size() < ENOUGH_UNDER_WAY) {
            frameRequested = true;
            to.request(1);
        }
    }

    /** The server stops: requests in progress are answered, then the stream ends. Called by the event loop. */
    void drain() {
        serverStops = true;
        endIfNothingIsLeft();
    }

    /**
     * Ends the stream because its credentials are no longer valid. If requests are still pending after a grace period, the status has no
     * error code, which a client would take for their rejection. Called by the event loop.
     */
    void revoke(ScheduledExecutorService eventLoop) {
        isRevoked = true;
        endIfNothingIsLeft();
        var unused = eventLoop.schedule(() -> {
            if (!over) {
                over = true;
                to.onError(Status.UNAVAILABLE
                        .withDescription("the token was revoked; the outcome of pending requests is unknown")
                        .asException());
            }
        }, REVOCATION_GRACE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void endIfNothingIsLeft() {
        if (over || !underWay.isEmpty()) {
            return;
        }
        if (clientIsDone) {
            over = true;
            to.onCompleted();
        } else if (isRevoked) {
            over = true;
            to.onError(GrpcErrors.revoked());
        } else if (serverStops) {
            over = true;
            to.onError(GrpcErrors.draining("the server is stopping; all accepted requests have completed"));
        }
    }

    private void fail(String why) {
        over = true;
        to.onError(Status.INVALID_ARGUMENT.withDescription(why).asRuntimeException());
    }

    @Override
    public void onError(Throwable gone) {
        over = true;
    }

    @Override
    public void onCompleted() {
        clientIsDone = true;
        endIfNothingIsLeft();
    }
}
