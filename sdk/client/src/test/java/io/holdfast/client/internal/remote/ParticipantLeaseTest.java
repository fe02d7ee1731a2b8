package io.holdfast.client.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.holdfast.client.internal.link.Answer;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.link.Participant;
import io.holdfast.rpc.v1.Operation;
import io.holdfast.rpc.v1.PoolFrame;
import io.holdfast.rpc.v1.PoolWelcome;
import io.holdfast.rpc.v1.WorkerCall;
import io.holdfast.rpc.v1.WorkerFrame;
import io.holdfast.rpc.v1.WorkerResult;
import io.holdfast.rpc.v1.WorkersGrpc.WorkersImplBase;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A participant runs a call only under a valid lease. Otherwise the node may have given the call to another instance. */
class ParticipantLeaseTest {

    private static final int PING_MILLIS = 200;

    private final AtomicInteger calls = new AtomicInteger();
    private final CompletableFuture<WorkerResult> result = new CompletableFuture<>();

    @ParameterizedTest(name = "{0}")
    @CsvSource({"valid lease, 60000, 1, true", "acknowledged after expiry, 100, 1, false",
            "no ping acknowledged, 60000, 0, false", "unknown ping acknowledged, 60000, 9999, false"})
    void callRunsOnlyUnderAValidLease(String scenario, int leaseMillis, long acknowledgedPing, boolean runs)
            throws Exception {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(node(leaseMillis, acknowledgedPing)).build().start();
        try (RemoteLink link = new RemoteLink(
                RemoteSettings.of(Map.of("holdfast.server", "http://127.0.0.1:" + server.getPort())))) {
            link.offer(new CountingParticipant());
            link.takeCalls();

            assertThat(result.get(30, TimeUnit.SECONDS).hasHandedBack()).as(scenario).isEqualTo(!runs);
            assertThat(calls).hasValue(runs ? 1 : 0);
        } finally {
            server.shutdownNow();
        }
    }

    /** Sends one call in response to the second ping, when the first ping is at least one ping interval old. */
    private WorkersImplBase node(int leaseMillis, long acknowledgedPing) {
        PoolFrame welcome = PoolFrame.newBuilder()
                .setWelcome(PoolWelcome.newBuilder().setLeaseMillis(leaseMillis).setPingMillis(PING_MILLIS)).build();
        PoolFrame call = PoolFrame.newBuilder().setHeardPing(acknowledgedPing)
                .addCalls(WorkerCall.newBuilder().setCallId(1).setGid("g").setBranchId("stock.1")
                        .setUrl("branch:stock").setOperation(Operation.OPERATION_CONFIRM))
                .build();
        return new WorkersImplBase() {
            @Override
            public StreamObserver<WorkerFrame> work(StreamObserver<PoolFrame> client) {
                return new StreamObserver<>() {
                    @Override
                    public void onNext(WorkerFrame frame) {
                        if (frame.hasHello()) {
                            client.onNext(welcome);
                        } else if (frame.getPing().getNumber() == 2) {
                            client.onNext(call);
                        } else if (frame.getLeaving()) {
                            client.onCompleted();
                        }
                        frame.getResultsList().forEach(result::complete);
                    }

                    @Override
                    public void onError(Throwable failure) {
                        result.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {
                        result.completeExceptionally(new AssertionError("the stream ended without a result"));
                    }
                };
            }
        };
    }

    private final class CountingParticipant implements Participant {
        @Override
        public String branch() {
            return "stock";
        }

        @Override
        public Answer call(BranchRequest request) {
            calls.incrementAndGet();
            return new Answer.Failed("the test only counts calls");
        }
    }
}
