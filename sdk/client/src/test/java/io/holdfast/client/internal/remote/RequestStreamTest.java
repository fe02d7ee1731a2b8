package io.holdfast.client.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Operation;
import io.holdfast.api.internal.StreamFeatures;
import io.holdfast.client.internal.link.Answer;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.rpc.v1.ClientFrame;
import io.holdfast.rpc.v1.CoordinatorGrpc.CoordinatorImplBase;
import io.holdfast.rpc.v1.HelloReply;
import io.holdfast.rpc.v1.HelloRequest;
import io.holdfast.rpc.v1.ServerFrame;
import io.holdfast.rpc.v1.StreamReply;
import io.holdfast.rpc.v1.StreamRequest;
import io.holdfast.rpc.v1.TryDone;
import io.holdfast.rpc.v1.TryReply;
import io.holdfast.rpc.v1.TryRequest;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
/** Which requests use the stream, and to which node it goes. */
@Timeout(60)
class RequestStreamTest {

    private static final class FakeNode extends CoordinatorImplBase implements AutoCloseable {

        final List<String> trys = new CopyOnWriteArrayList<>();
        final Server server;
        final boolean isLeader;
        volatile boolean breaks;
        volatile boolean isOlder;

        FakeNode(boolean isLeader) throws IOException {
            this.isLeader = isLeader;
            server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0)).addService(this).build()
                    .start();
        }

        String url() {
            return "http://127.0.0.1:" + server.getPort();
        }

        @Override
        public void hello(HelloRequest request, StreamObserver<HelloReply> to) {
            to.onNext(HelloReply.newBuilder().addFeatures(StreamFeatures.TRY).setIsLeader(isLeader).build());
            to.onCompleted();
        }

        @Override
        public void try_(TryRequest request, StreamObserver<TryReply> to) {
            trys.add(request.getIsRetry() ? "single retry" : "single");
            to.onNext(DONE);
            to.onCompleted();
        }

        @Override
        public StreamObserver<ClientFrame> connect(StreamObserver<ServerFrame> to) {
            return new StreamObserver<>() {
                @Override
                public void onNext(ClientFrame frame) {
                    frame.getRequestsList().stream().filter(StreamRequest::hasTryBranch).forEach(request -> {
                        trys.add("stream");
                        StreamReply.Builder reply = StreamReply.newBuilder().setRequestId(request.getRequestId())
                                .setTried(DONE);
                        if (isOlder) {
                            reply.getErrorBuilder().setCode(ErrorCode.INVALID.wireName())
                                    .setMessage("unknown field 12");
                        }
                        if (breaks) {
                            to.onError(Status.UNAVAILABLE.asException());
                        } else {
                            to.onNext(ServerFrame.newBuilder().addReplies(reply).build());
                        }
                    });
                }

                @Override
                public void onError(Throwable gone) {
                    // The client has left.
                }

                @Override
                public void onCompleted() {
                    to.onCompleted();
                }
            };
        }

        @Override
        public void close() {
            server.shutdownNow();
        }
    }

    private static final TryReply DONE = TryReply.newBuilder().setDone(TryDone.getDefaultInstance()).build();

    private static void callTry(RemoteLink link) {
        assertThat(link.callTry(
                new BranchRequest("g", "stock.1", Operation.TRY, "branch:stock", new byte[0], Duration.ofSeconds(30))))
                .isInstanceOf(Answer.Done.class);
    }

    private static void awaitStream(RemoteLink link, FakeNode node) throws InterruptedException {
        while (!node.trys.contains("stream")) {
            callTry(link);
            Thread.sleep(5);
        }
        node.trys.clear();
    }

    @Test
    void aTryIsRepeatedUnmarkedOnlyIfTheStreamHasRejectedIt() throws Exception {
        try (FakeNode node = new FakeNode(false);
                RemoteLink link = new RemoteLink(RemoteSettings.of(Map.of("holdfast.server", node.url())))) {
            awaitStream(link, node);
            node.isOlder = true;
            callTry(link);
            node.breaks = true;
            callTry(link);

            assertThat(node.trys).containsExactly("stream", "single", "stream", "single retry");
        }
    }

    @Test
    void theStreamMovesToTheLeader() throws Exception {
        try (FakeNode follower = new FakeNode(false);
                FakeNode leader = new FakeNode(true);
                RemoteLink link = new RemoteLink(
                        RemoteSettings.of(Map.of("holdfast.server", follower.url() + "," + leader.url())))) {
            awaitStream(link, leader);
            follower.trys.clear();
            callTry(link);

            assertThat(follower.trys).isEmpty();
        }
    }
}
