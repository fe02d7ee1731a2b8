package io.holdfast.ingress.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.holdfast.api.State;
import io.holdfast.node.testing.TestServer;
import io.holdfast.rpc.v1.BeginRequest;
import io.holdfast.rpc.v1.Branch;
import io.holdfast.rpc.v1.ClientFrame;
import io.holdfast.rpc.v1.CoordinatorGrpc;
import io.holdfast.rpc.v1.StreamRequest;
import io.holdfast.testkit.server.Transactions;
import java.util.Collections;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GrpcLimitsTest {

    private static final BeginRequest OVERSIZED = BeginRequest.newBuilder()
            .setGid("g".repeat(TestServer.MAX_REQUEST_BYTES)).build();

    private final TestServer server = TestServer.ready();
    private final ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.server.port())
            .usePlaintext().build();

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"identity", "gzip"})
    void aMessageIsRefusedForItsSizeOrItsValuesBeforeItIsDecoded(String compression) {
        var stub = CoordinatorGrpc.newBlockingStub(channel).withCompression(compression);
        BeginRequest crowded = BeginRequest.newBuilder().setGid("g1")
                .addAllBranches(Collections.nCopies(600_000, Branch.newBuilder().addAfter("").build())).build();

        assertTooLarge(catchThrowable(() -> stub.begin(OVERSIZED)), TestServer.MAX_REQUEST_BYTES + " bytes");
        assertTooLarge(catchThrowable(() -> stub.begin(crowded)), "1000000 values");

        server.coordinator.answers(Transactions.changed(Transactions.tcc("g1", State.TRYING)));
        assertThat(stub.begin(BeginRequest.newBuilder().setGid("g1").build()).getGid()).isEqualTo("g1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"identity", "gzip"})
    void anOversizedFrameEndsItsStream(String compression) {
        var stream = CoordinatorGrpc.newBlockingV2Stub(channel).withCompression(compression).connect();

        assertTooLarge(catchThrowable(() -> {
            stream.write(ClientFrame.newBuilder().addRequests(StreamRequest.newBuilder().setBegin(OVERSIZED)).build());
            stream.read(20, TimeUnit.SECONDS);
        }), TestServer.MAX_REQUEST_BYTES + " bytes");
    }

    private static void assertTooLarge(Throwable refusal, String limit) {
        assertThat(Status.fromThrowable(refusal).getCode()).as("%s", refusal).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(Status.fromThrowable(refusal).getDescription()).contains(limit);
        assertThat(Objects.requireNonNull(Status.trailersFromThrowable(refusal))
                .get(Metadata.Key.of("holdfast-code", Metadata.ASCII_STRING_MARSHALLER))).isEqualTo("too_large");
    }
}
