package io.holdfast.ingress.grpc;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.ErrorCode;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.ingress.http.RequestMemory;
import io.holdfast.rpc.v1.ClientFrame;
import io.holdfast.rpc.v1.ServerFrame;
import io.holdfast.rpc.v1.StreamReply;
import io.holdfast.rpc.v1.StreamRequest;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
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
 * server reads no further frame, so that flow control stops a client that does not read. Their memory is counted too. Owned by an event loop; answers come from any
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
    /** The objects of a request in progress, or a usual reply. */
    private static final int REQUEST_BYTES = 512;
    private static final String NO_ROOM = "the memory for the streams of this client is used up";

    private final ServerCallStreamObserver<ServerFrame> to;
    private final Executor loop;
    private final RequestMemory memory;
    private final Handler handler;
    private final Queue<StreamReply> done = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean flushIsDue = new AtomicBoolean();
    /** Counted replies that wait until the client reads. */
    private final Queue<StreamReply> unsent = new ArrayDeque<>();
    /** The counted bytes of the requests whose replies are not sent yet. */
    private final Map<Long, Integer> underWay = new HashMap<>();
    private long heldBytes;
    /** Requests that the handler has not answered yet, and their end. */
    private int running;
    private CompletableFuture<Boolean> idle = new CompletableFuture<>();
    private boolean frameRequested;
    private boolean clientIsDone;
    private boolean serverStops;
    private boolean isRevoked;
    private boolean over;

    /** Runs a request. It calls back once, from any thread, at once or later. */
    interface Handler {
        void handle(StreamRequest request, Consumer<StreamReply.Builder> answer);
    }

    ConnectStream(ServerCallStreamObserver<ServerFrame> to, Executor loop, RequestMemory memory, Handler handler) {
        this.memory = memory;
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
        long frameBytes = frame.getSerializedSize() + (long) frame.getRequestsCount() * REQUEST_BYTES;
        boolean hasRoom = memory.holdPending(heldBytes + frameBytes);
        if (!hasRoom && !to.isReady()) {
            // Even refusals would pile up.
            over = true;
            to.onError(Status.RESOURCE_EXHAUSTED.withDescription(NO_ROOM + ", and its replies are not read")
                    .asException());
            return;
        }
        for (StreamRequest request : frame.getRequestsList()) {
            long id = request.getRequestId();
            int bytes = hasRoom ? REQUEST_BYTES + request.getSerializedSize() : 0;
            if (underWay.putIfAbsent(id, bytes) != null) {
                fail("request_id " + id + " is already used by a pending request");
                return;
            }
            heldBytes += bytes;
            if (hasRoom) {
                if (running++ == 0) {
                    idle = memory.keptUntil(new CompletableFuture<>());
                }
                handler.handle(request, reply -> answered(reply.setRequestId(id).build()));
            } else {
                unsent.add(error(id, ErrorCode.OVERLOADED, "the request was not processed"));
            }
        }
        if (hasRoom) {
            requestFrame();
        } else {
            flush();
        }
    }

    private static StreamReply error(long id, ErrorCode code, String effect) {
        return StreamReply.newBuilder().setRequestId(id).setError(GrpcErrors.message(new ApiProblem(code,
                NO_ROOM + "; " + effect + ", retry later", null, null))).build();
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
        for (StreamReply reply = done.poll(); reply != null; reply = done.poll()) {
            if (!over) {
                unsent.add(counted(reply));
            }
            if (--running == 0) {
                idle.complete(true);
            }
        }
        while (!over && to.isReady() && !unsent.isEmpty()) {
            to.onNext(nextFrame());
        }
        memory.holdPending(heldBytes);
        requestFrame();
        endIfNothingIsLeft();
    }

    /** The reply, or an error if it is larger than its request and there is no room for the difference. */
    private StreamReply counted(StreamReply reply) {
        long id = reply.getRequestId();
        int moreBytes = reply.getSerializedSize() - Objects.requireNonNull(underWay.get(id));
        if (moreBytes <= 0) {
            return reply;
        }
        if (!memory.holdPending(heldBytes + moreBytes)) {
            return error(id, ErrorCode.UNKNOWN_OUTCOME, "the reply was dropped");
        }
        heldBytes += moreBytes;
        underWay.put(id, reply.getSerializedSize());
        return reply;
    }

    private ServerFrame nextFrame() {
        ServerFrame.Builder frame = ServerFrame.newBuilder();
        long bytes = 0;
        while (frame.getRepliesCount() < MAX_REPLIES_PER_FRAME && bytes < MAX_FRAME_BYTES) {
            StreamReply reply = unsent.poll();
            if (reply == null) {
                break;
            }
            heldBytes -= Objects.requireNonNull(underWay.remove(reply.getRequestId()));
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
