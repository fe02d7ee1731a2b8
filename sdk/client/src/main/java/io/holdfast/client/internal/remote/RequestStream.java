package io.holdfast.client.internal.remote;

import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.MetadataUtils;
import io.holdfast.api.internal.StreamFeatures;
import io.holdfast.rpc.v1.ClientFrame;
import io.holdfast.rpc.v1.CoordinatorGrpc;
import io.holdfast.rpc.v1.Ping;
import io.holdfast.rpc.v1.ServerFrame;
import io.holdfast.rpc.v1.StreamReply;
import io.holdfast.rpc.v1.StreamRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Carries the requests of all threads to one node. Requests that are there at the same time share a frame: the thread that finds nobody
 * sending sends for all. After its end the stream answers nothing. Thread-safe.
 */
final class RequestStream {

    private static final int MOST_PER_FRAME = 1_000;
    private static final int CROWDED = 2_048;
    private static final int MOST_BYTES = 1 << 20;
    private static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(4);

    private final Node node;
    private final Queue<StreamRequest> unsent = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isSending = new AtomicBoolean();
    private final Map<Long, Response> waiting = new ConcurrentHashMap<>();
    private final AtomicLong ids = new AtomicLong();
    private final Answers answers = new Answers();
    private volatile @Nullable Throwable end;
    private volatile boolean hasReplies;
    private volatile long heardNanos = System.nanoTime();

    /** Nearly all arrive long before their deadline, and need no timer. For a virtual thread, a timer costs two thread switches. */
    private static final class Response extends CompletableFuture<StreamReply> {

        private static final long SOON_NANOS = TimeUnit.SECONDS.toNanos(2);

        private final long deadlineNanos;

        Response(long deadlineNanos) {
            this.deadlineNanos = deadlineNanos;
        }

        @Nullable
        StreamReply await() throws InterruptedException {
            try {
                return get();
            } catch (ExecutionException e) {
                return null;
            }
        }

        void armIfDueSoon() {
            long leftNanos = deadlineNanos - System.nanoTime();
            if (leftNanos < SOON_NANOS) {
                var unused = orTimeout(leftNanos, TimeUnit.NANOSECONDS);
            }
        }
    }

    RequestStream(Node node) {
        this.node = node;
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of(StreamFeatures.WAIT_HEADER, Metadata.ASCII_STRING_MARSHALLER),
                StreamFeatures.UNTIL_DELIVERED);
        // Answers only wake threads, so the thread of the connection can do it.
        CoordinatorGrpc.newStub(node.channel()).withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .withExecutor(Runnable::run).connect(answers);
    }

    /** Whether slow requests could soon keep the node from reading the decisions that they wait for. */
    boolean isCrowded() {
        return waiting.size() >= CROWDED;
    }

    boolean isIdle() {
        return waiting.isEmpty();
    }

    boolean hasEnded() {
        return end != null;
    }

    /**
     * Whether requests without an answer may have reached the node. A node denies access only after it has answered every request that it
     * accepted, so a denied stream without replies had no effect.
     */
    boolean mayHaveSent() {
        return !(end instanceof StatusRuntimeException failure)
                || RemoteLink.wasConnected(failure) && (hasReplies || !RemoteLink.isAccessDenied(failure));
    }

    /** Returns null if the stream has ended or the time is over: the request may have been carried out then. */
    @Nullable
    StreamReply ask(StreamRequest.Builder request, Duration limit) throws InterruptedException {
        long id = ids.incrementAndGet();
        try {
            Response response = enqueue(request.setRequestId(id), limit);
            send();
            return response.await();
        } finally {
            waiting.remove(id);
        }
    }

    /** Sends several requests in as few frames as possible. Returns the replies by position, with null where {@link #ask} returns it. */
    List<@Nullable StreamReply> askAll(List<StreamRequest.Builder> requests, Duration limit)
            throws InterruptedException {
        long firstId = ids.getAndAdd(requests.size()) + 1;
        List<Response> responses = new ArrayList<>();
        try {
            for (StreamRequest.Builder request : requests) {
                responses.add(enqueue(request.setRequestId(firstId + responses.size()), limit));
            }
            send();
            List<@Nullable StreamReply> replies = new ArrayList<>();
            for (Response response : responses) {
                replies.add(response.await());
            }
            return replies;
        } finally {
            for (int i = 0; i < requests.size(); i++) {
                waiting.remove(firstId + i);
            }
        }
    }

    private Response enqueue(StreamRequest.Builder request, Duration limit) {
        Response response = new Response(System.nanoTime() + limit.toNanos());
        response.armIfDueSoon();
        waiting.put(request.getRequestId(), response);
        Throwable failure = end;
        if (failure == null) {
            unsent.add(request.build());
        } else {
            response.completeExceptionally(failure);
        }
        return response;
    }

    private void send() {
        while (!unsent.isEmpty() && isSending.compareAndSet(false, true)) {
            try {
                if (waiting.size() > 1) {
                    // On busy processors, other callers run first and join the frame. On idle ones, this returns at once.
                    Thread.yield();
                }
                answers.to().onNext(nextFrame());
            } catch (IllegalStateException e) {
                // The stream has ended; the observer gets the reason.
                return;
            } finally {
                isSending.set(false);
            }
        }
    }

    private ClientFrame nextFrame() {
        ClientFrame.Builder frame = ClientFrame.newBuilder();
        long bytes = 0;
        while (frame.getRequestsCount() < MOST_PER_FRAME && bytes < MOST_BYTES) {
            StreamRequest next = unsent.poll();
            if (next == null) {
                break;
            }
            bytes += next.getSerializedSize();
            frame.addRequests(next);
        }
        return frame.build();
    }

    Node node() {
        return node;
    }

    /** Asks the node whether it still hears, if requests wait. Called each second. Returns false if it has been silent for too long. */
    boolean check() {
        waiting.values().forEach(Response::armIfDueSoon);
        if (waiting.isEmpty() || hasEnded()) {
            heardNanos = System.nanoTime();
        } else if (System.nanoTime() - heardNanos > SILENT_NANOS) {
            return false;
        } else {
            unsent.add(StreamRequest.newBuilder().setRequestId(ids.incrementAndGet()).setPing(Ping.getDefaultInstance())
                    .build());
            send();
        }
        return true;
    }

    void close(String why) {
        answers.to().cancel(why, null);
    }

    private final class Answers implements ClientResponseObserver<ClientFrame, ServerFrame> {
        private @Nullable ClientCallStreamObserver<ClientFrame> to;

        ClientCallStreamObserver<ClientFrame> to() {
            return Objects.requireNonNull(to);
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<ClientFrame> stream) {
            to = stream;
        }

        @Override
        public void onNext(ServerFrame frame) {
            heardNanos = System.nanoTime();
            hasReplies = true;
            for (StreamReply reply : frame.getRepliesList()) {
                CompletableFuture<StreamReply> answer = waiting.get(reply.getRequestId());
                if (answer != null) {
                    answer.complete(reply);
                }
            }
        }

        @Override
        public void onError(Throwable failure) {
            end = failure;
            waiting.values().forEach(answer -> answer.completeExceptionally(failure));
        }

        @Override
        public void onCompleted() {
            onError(new IllegalStateException("the node closed the stream"));
        }
    }
}
