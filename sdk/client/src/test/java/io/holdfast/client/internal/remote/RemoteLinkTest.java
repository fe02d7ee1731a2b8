package io.holdfast.client.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.Action;
import io.holdfast.api.Branch;
import io.holdfast.api.Compensate;
import io.holdfast.api.Operation;
import io.holdfast.api.UnavailableException;
import io.holdfast.api.UnknownOutcomeException;
import io.holdfast.client.Holdfast;
import io.holdfast.client.internal.link.Answer;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.link.NoAnswerException;
import io.holdfast.client.internal.link.Participant;
import io.holdfast.client.internal.link.Registration;
import io.holdfast.rpc.v1.BeginRequest;
import io.holdfast.rpc.v1.CoordinatorGrpc.CoordinatorImplBase;
import io.holdfast.rpc.v1.GetRequest;
import io.holdfast.rpc.v1.OfferedBranch;
import io.holdfast.rpc.v1.PoolFrame;
import io.holdfast.rpc.v1.PoolWelcome;
import io.holdfast.rpc.v1.RegisterRequest;
import io.holdfast.rpc.v1.State;
import io.holdfast.rpc.v1.Transaction;
import io.holdfast.rpc.v1.TransactionStatus;
import io.holdfast.rpc.v1.TransactionSummary;
import io.holdfast.rpc.v1.TryReply;
import io.holdfast.rpc.v1.TryRequest;
import io.holdfast.rpc.v1.WorkerCall;
import io.holdfast.rpc.v1.WorkerFrame;
import io.holdfast.rpc.v1.WorkerHello;
import io.holdfast.rpc.v1.WorkerResult;
import io.holdfast.rpc.v1.WorkersGrpc.WorkersImplBase;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the client makes of a node whose connection breaks after a request, or that does not answer. */
class RemoteLinkTest {

    @Branch("flight")
    interface Flight {
        @Action
        void book(int seats);

        @Compensate
        void cancel(int seats);
    }

    private final AtomicInteger tried = new AtomicInteger();
    private final BlockingQueue<WorkerHello> hellos = new LinkedBlockingQueue<>();
    private final AtomicInteger begins = new AtomicInteger();
    private volatile boolean refusesResends;
    private Server server;
    private final BlockingQueue<WorkerResult> results = new LinkedBlockingQueue<>();

    /** Answers only to find. */
    private final class Node extends CoordinatorImplBase {
        @Override
        public void begin(BeginRequest request, StreamObserver<TransactionStatus> observer) {
            if (refusesResends && begins.incrementAndGet() > 1) {
                observer.onError(Status.UNAUTHENTICATED.asRuntimeException());
                return;
            }
            observer.onError(Status.UNAVAILABLE.withDescription("connection reset").asRuntimeException());
        }

        @Override
        public void try_(TryRequest request, StreamObserver<TryReply> observer) {
            if (request.getIsRetry()) {
                observer.onError(Status.INVALID_ARGUMENT.withDescription("unknown field").asRuntimeException());
                return;
            }
            tried.incrementAndGet();
            observer.onError(Status.UNAVAILABLE.withDescription("connection reset").asRuntimeException());
        }

        @Override
        public void register(RegisterRequest request, StreamObserver<TransactionStatus> observer) {
            observer.onNext(
                    TransactionStatus.newBuilder().setGid(request.getGid()).setState(State.STATE_TRYING).build());
            observer.onCompleted();
        }

        @Override
        public void get(GetRequest request, StreamObserver<Transaction> observer) {
            observer.onNext(Transaction.newBuilder().setSummary(TransactionSummary.newBuilder()
                    .setGid(request.getGid()).setState(State.STATE_CONFIRMED)).build());
            observer.onCompleted();
        }
    }

    private final class Streams extends WorkersImplBase {
        @Override
        public StreamObserver<WorkerFrame> work(StreamObserver<PoolFrame> observer) {
            return new StreamObserver<>() {
                @Override
                public void onNext(WorkerFrame frame) {
                    if (frame.hasHello()) {
                        hellos.add(frame.getHello());
                        observer.onNext(PoolFrame.newBuilder().setWelcome(PoolWelcome.newBuilder().setPingMillis(500))
                                .build());
                    }
                    // As if a call had crossed the announcement on the network.
                    if (frame.getLeaving()) {
                        observer.onNext(PoolFrame.newBuilder()
                                .addCalls(WorkerCall.newBuilder().setCallId(1).setUrl("branch:stock")).build());
                    }
                    if (frame.getResultsCount() > 0) {
                        results.addAll(frame.getResultsList());
                        observer.onCompleted();
                    }
                }

                @Override
                public void onError(Throwable gone) {
                    // The client has closed its connection.
                }

                @Override
                public void onCompleted() {
                    observer.onCompleted();
                }
            };
        }
    }

    @BeforeEach
    void start() throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new Node()).addService(new Streams()).build().start();
    }

    @AfterEach
    void stop() {
        server.shutdownNow();
    }

    private String url() {
        return "http://127.0.0.1:" + server.getPort();
    }

    private static RemoteLink link(String servers) {
        return new RemoteLink(RemoteSettings.of(Map.of("holdfast.server", servers)));
    }

    private static BranchRequest request(Duration timeout) {
        return new BranchRequest("g", "stock.1", Operation.TRY, "branch:stock", new byte[0], timeout);
    }

    @Test
    void aSagaThatMayHaveBegunIsNotCalledUnavailable() {
        try (Holdfast holdfast = Holdfast.connect(Map.of("holdfast.server", url()))) {
            Flight flight = holdfast.branch(Flight.class);

            assertThatThrownBy(() -> holdfast.saga().then(flight::book, 1).start())
                    .isInstanceOf(UnknownOutcomeException.class);
        }
    }

    @Test
    void neitherIsOneWhoseResendIsRefused() {
        refusesResends = true;
        aSagaThatMayHaveBegunIsNotCalledUnavailable();
    }

    @Test
    void aSagaThatReachedNoNodeHasNotBegun() throws InterruptedException {
        String url = url();
        server.shutdownNow().awaitTermination();
        try (Holdfast holdfast = Holdfast.connect(Map.of("holdfast.server", url))) {
            Flight flight = holdfast.branch(Flight.class);

            assertThatThrownBy(() -> holdfast.saga().then(flight::book, 1).start())
                    .isInstanceOf(UnavailableException.class);
        }
    }

    @Test
    void aTryThatMayHaveArrivedIsRepeatedOnlyAsAMarkedRetry() {
        try (RemoteLink link = link(url())) {
            link.find("g");

            assertThatThrownBy(() -> link.callTry(request(Duration.ofMillis(500))))
                    .isInstanceOf(NoAnswerException.class);
            assertThat(tried).hasValue(1);
        }
    }

    @Test
    void aNodeThatHangsIsLeft() throws IOException {
        try (ServerSocket hanging = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                RemoteLink link = link("http://127.0.0.1:" + hanging.getLocalPort() + "," + url())) {
            assertThatThrownBy(() -> link.callTry(request(Duration.ofMillis(1))))
                    .isInstanceOf(NoAnswerException.class);

            assertThat(link.find("g").state()).isEqualTo(io.holdfast.api.State.CONFIRMED);
        }
    }

    @Test
    @Tag("extended")
    void aRequestToANodeThatHangsIsSentToAnotherOne() throws IOException {
        try (ServerSocket hanging = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                RemoteLink link = link("http://127.0.0.1:" + hanging.getLocalPort() + "," + url())) {
            assertThat(link.register("g", new Registration(List.of(), false, List.of(), Duration.ofSeconds(10)))
                    .state()).isEqualTo(io.holdfast.api.State.TRYING);
        }
    }

    @Test
    void anApplicationHandsBackLateCallsWhenItIsPausedAndTakesCallsAgain() throws InterruptedException {
        try (RemoteLink link = link(url())) {
            link.offer(new Store("stock", new AtomicBoolean(true)));
            for (int i = 0; i < 2; i++) {
                link.takeCalls();
                assertThat(hellos.poll(20, TimeUnit.SECONDS)).isNotNull();
                long giveUpNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
                while (!link.nodes().get(0).hasStream()) {
                    assertThat(System.nanoTime() - giveUpNanos).isNegative();
                }
                link.leave();
                assertThat(results.remove().hasHandedBack()).isTrue();
            }
        }
    }

    private record Store(String branch, AtomicBoolean isUp) implements Participant {
        @Override
        public String fence() {
            if (!isUp.get()) {
                throw new IllegalStateException("connection refused");
            }
            return "f1";
        }

        @Override
        public Answer call(BranchRequest request) {
            return new Answer.Done(false, null);
        }
    }

    @Test
    void aFenceThatIsDownDelaysOnlyItsOwnBranch() throws InterruptedException {
        AtomicBoolean isRedisUp = new AtomicBoolean();
        try (RemoteLink link = link(url())) {
            link.offer(new Store("stock", new AtomicBoolean(true)));
            link.offer(new Store("coupons", isRedisUp));
            link.takeCalls();
            assertThat(nextOffer()).containsExactly("stock");

            isRedisUp.set(true);
            assertThat(nextOffer()).containsExactlyInAnyOrder("stock", "coupons");
        }
    }

    private List<String> nextOffer() throws InterruptedException {
        return Objects.requireNonNull(hellos.poll(20, TimeUnit.SECONDS)).getBranchesList().stream()
                .map(OfferedBranch::getName).toList();
    }
}
