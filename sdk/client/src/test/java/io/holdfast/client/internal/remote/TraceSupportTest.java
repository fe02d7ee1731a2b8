package io.holdfast.client.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.Operation;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.link.Choice;
import io.holdfast.client.internal.link.NewTransaction;
import io.holdfast.client.internal.link.TraceContext;
import io.holdfast.rpc.v1.BeginRequest;
import io.holdfast.rpc.v1.ClientFrame;
import io.holdfast.rpc.v1.CoordinatorGrpc.CoordinatorImplBase;
import io.holdfast.rpc.v1.DecideRequest;
import io.holdfast.rpc.v1.HelloReply;
import io.holdfast.rpc.v1.HelloRequest;
import io.holdfast.rpc.v1.ServerFrame;
import io.holdfast.rpc.v1.State;
import io.holdfast.rpc.v1.StreamReply;
import io.holdfast.rpc.v1.StreamRequest;
import io.holdfast.rpc.v1.TransactionStatus;
import io.holdfast.rpc.v1.TryReply;
import io.holdfast.rpc.v1.TryRequest;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The trace fields that a client sends to current, older and mixed coordinators. */
class TraceSupportTest {

    private static final String PARENT = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
    private static final TraceContext TRACE = new TraceContext(PARENT, "a=b", "plan=gold", "request-7");
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final String REFUSAL = "unknown field [11] in BeginRequest; the client may be newer than this server";
    private static final TransactionStatus STATUS = TransactionStatus.newBuilder().setState(State.STATE_TRYING).build();

    private final List<String> accepted = new CopyOnWriteArrayList<>();
    private final AtomicInteger hellos = new AtomicInteger();
    private volatile boolean hasHello = true;
    /** The number of requests after which an older node leads. */
    private volatile int olderAfter = Integer.MAX_VALUE;

    @Test
    void currentServerGetsAllFields() throws IOException {
        run(TRACE);
        assertThat(accepted).containsExactly("begin a=b plan=gold request-7 outer",
                "try " + PARENT + " a=b plan=gold request-7", "decide " + PARENT + " a=b");
        assertThat(hellos).hasValue(1);
    }

    @Test
    void serverWithoutHelloGetsNoNewFields() throws IOException {
        hasHello = false;
        run(TRACE);
        assertThat(accepted).containsExactly("begin", "try", "decide");
        assertThat(hellos).hasValue(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void requestThatAnOlderLeaderRejectsIsSentWithoutTheFields(int requests) throws IOException {
        olderAfter = requests;
        run(TRACE);
        assertThat(accepted).hasSize(3).containsSequence(List.of("begin", "try", "decide").subList(requests, 3));
    }

    @Test
    void untracedClientSendsNoTraceFields() throws IOException {
        run(TraceContext.NONE);
        assertThat(accepted).containsExactly("begin", "try", "decide");
    }

    private void run(TraceContext trace) throws IOException {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0)).addService(new FakeNode())
                .build().start();
        try (ClientRuntime client = ClientRuntime
                .connect(Map.of("holdfast.server", "http://127.0.0.1:" + server.getPort()))) {
            // Connects first, so that a slow start does not outlast the wait for Hello.
            client.link().decide("warm-up", Choice.cancel("", LIMIT));
            accepted.clear();
            client.link()
                    .begin(new NewTransaction("g", false, LIMIT, Map.of(), List.of(), LIMIT).traced(trace, "outer"));
            client.link()
                    .callTry(new BranchRequest("g", "1", Operation.TRY, "branch:stock", new byte[0], LIMIT, trace));
            client.link().decide("g", Choice.cancel("", LIMIT).traced(trace));
        } finally {
            server.shutdownNow();
        }
    }

    private boolean accepts(BeginRequest request) {
        return accepts("begin", request.getTracestate(), request.getBaggage(), request.getXTraceId(),
                request.getParentGid());
    }

    private boolean accepts(DecideRequest request) {
        return accepts("decide", request.getTraceparent(), request.getTracestate());
    }

    private boolean accepts(String name, String... newFields) {
        String fields = String.join(" ", newFields);
        return (fields.isBlank() || accepted.size() < olderAfter) && accepted.add((name + " " + fields).strip());
    }

    private static <T> void respond(StreamObserver<T> observer, T reply, boolean isAccepted) {
        if (isAccepted) {
            observer.onNext(reply);
            observer.onCompleted();
        } else {
            observer.onError(Status.INVALID_ARGUMENT.withDescription(REFUSAL).asRuntimeException());
        }
    }

    private final class FakeNode extends CoordinatorImplBase {
        @Override
        public void hello(HelloRequest request, StreamObserver<HelloReply> observer) {
            hellos.incrementAndGet();
            if (hasHello) {
                respond(observer, HelloReply.newBuilder().addFeatures("trace-context").build(), true);
            } else {
                super.hello(request, observer);
            }
        }

        @Override
        public void begin(BeginRequest request, StreamObserver<TransactionStatus> observer) {
            respond(observer, STATUS, accepts(request));
        }

        @Override
        public void decide(DecideRequest request, StreamObserver<TransactionStatus> observer) {
            respond(observer, STATUS, accepts(request));
        }

        @Override
        public void try_(TryRequest request, StreamObserver<TryReply> observer) {
            respond(observer, TryReply.getDefaultInstance(), accepts("try", request.getTraceparent(),
                    request.getTracestate(), request.getBaggage(), request.getXTraceId()));
        }

        @Override
        public StreamObserver<ClientFrame> connect(StreamObserver<ServerFrame> replies) {
            return new StreamObserver<>() {
                @Override
                public void onNext(ClientFrame frame) {
                    for (StreamRequest request : frame.getRequestsList()) {
                        StreamReply.Builder reply = StreamReply.newBuilder().setRequestId(request.getRequestId());
                        if (request.hasPing()
                                || (request.hasBegin() ? accepts(request.getBegin()) : accepts(request.getDecide()))) {
                            reply.setStatus(STATUS);
                        } else {
                            reply.getErrorBuilder().setCode("invalid").setMessage(REFUSAL);
                        }
                        replies.onNext(ServerFrame.newBuilder().addReplies(reply).build());
                    }
                }

                @Override
                public void onError(Throwable failure) {
                    // The client has closed.
                }

                @Override
                public void onCompleted() {
                    replies.onCompleted();
                }
            };
        }
    }
}
