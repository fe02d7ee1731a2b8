package io.holdfast.bench.wire;

import com.linecorp.armeria.client.ClientFactory;
import com.linecorp.armeria.client.grpc.GrpcClients;
import com.linecorp.armeria.common.grpc.GrpcSerializationFormats;
import io.grpc.stub.StreamObserver;
import io.holdfast.rpc.v1.BeginRequest;
import io.holdfast.rpc.v1.Branch;
import io.holdfast.rpc.v1.ClientFrame;
import io.holdfast.rpc.v1.CoordinatorGrpc;
import io.holdfast.rpc.v1.DecideRequest;
import io.holdfast.rpc.v1.Decision;
import io.holdfast.rpc.v1.ServerFrame;
import io.holdfast.rpc.v1.StreamReply;
import io.holdfast.rpc.v1.StreamRequest;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One stream of the native interface for many callers: simultaneous requests share a frame. After the end of the stream every call fails.
 * Thread-safe.
 */
public final class NativeStream implements Closeable {

    private static final int MOST_PER_FRAME = 1_000;
    private static final long ANSWER_SECONDS = 60;
    private static final long CLOSE_SECONDS = 5;

    private final ClientFactory factory = ClientFactory.builder().build();
    private final Executor loop = factory.eventLoopGroup().next();
    private final StreamObserver<ClientFrame> to;
    private final Queue<StreamRequest> unsent = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean flushIsDue = new AtomicBoolean();
    private final Map<Long, CompletableFuture<StreamReply>> waiting = new ConcurrentHashMap<>();
    private final AtomicLong ids = new AtomicLong();
    private final CompletableFuture<StreamReply> end = new CompletableFuture<>();

    public NativeStream(InetSocketAddress server) {
        to = GrpcClients
                .builder("http://" + server.getAddress().getHostAddress() + ":" + server.getPort())
                .serializationFormat(GrpcSerializationFormats.PROTO).factory(factory).responseTimeoutMillis(0)
                .writeTimeoutMillis(0).maxResponseLength(0).build(CoordinatorGrpc.CoordinatorStub.class)
                .connect(new Answers());
    }

    /** Begins a TCC of two branches without calls, and confirms it: two commands, each durable when it is answered. */
    public void transaction(String gid) throws IOException, InterruptedException {
        ask(StreamRequest.newBuilder().setBegin(BeginRequest.newBuilder().setGid(gid)
                .addBranches(Branch.newBuilder().setBranchId("01"))
                .addBranches(Branch.newBuilder().setBranchId("02"))));
        ask(StreamRequest.newBuilder()
                .setDecide(DecideRequest.newBuilder().setGid(gid).setDecision(Decision.DECISION_CONFIRM)));
    }

    private void ask(StreamRequest.Builder request) throws IOException, InterruptedException {
        long id = ids.incrementAndGet();
        CompletableFuture<StreamReply> answer = new CompletableFuture<>();
        waiting.put(id, answer);
        unsent.add(request.setRequestId(id).build());
        if (flushIsDue.compareAndSet(false, true)) {
            loop.execute(this::flush);
        }
        try {
            StreamReply reply = end.isDone() ? end.get() : answer.get(ANSWER_SECONDS, TimeUnit.SECONDS);
            if (reply.hasError()) {
                throw new IOException("refused: " + reply.getError());
            }
        } catch (ExecutionException e) {
            throw new IOException("the stream closed after " + ids + " commands", e.getCause());
        } catch (TimeoutException e) {
            throw new IOException("no response within " + ANSWER_SECONDS + " s", e);
        }
    }

    private void flush() {
        flushIsDue.set(false);
        while (!unsent.isEmpty()) {
            ClientFrame.Builder frame = ClientFrame.newBuilder();
            for (StreamRequest next = unsent.poll(); next != null; next = unsent.poll()) {
                frame.addRequests(next);
                if (frame.getRequestsCount() == MOST_PER_FRAME) {
                    break;
                }
            }
            to.onNext(frame.build());
        }
    }

    private final class Answers implements StreamObserver<ServerFrame> {
        @Override
        public void onNext(ServerFrame frame) {
            for (StreamReply reply : frame.getRepliesList()) {
                CompletableFuture<StreamReply> answer = waiting.remove(reply.getRequestId());
                if (answer != null) {
                    answer.complete(reply);
                }
            }
        }

        @Override
        public void onError(Throwable failure) {
            end.completeExceptionally(failure);
            waiting.values().forEach(answer -> answer.completeExceptionally(failure));
        }

        @Override
        public void onCompleted() {
            onError(new IOException("the server closed the stream"));
        }
    }

    /** Ends the stream first; otherwise the framework would log an interrupted stream. */
    @Override
    public void close() {
        loop.execute(to::onCompleted);
        end.handle((none, ended) -> none).completeOnTimeout(null, CLOSE_SECONDS, TimeUnit.SECONDS).join();
        factory.close();
    }
}
