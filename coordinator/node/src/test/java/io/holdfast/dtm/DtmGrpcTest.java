package io.holdfast.dtm;

import static io.holdfast.testkit.server.Transactions.changed;
import static io.holdfast.testkit.server.Transactions.known;
import static io.holdfast.testkit.server.Transactions.refused;
import static io.holdfast.testkit.server.Transactions.saga;
import static io.holdfast.testkit.server.Transactions.tcc;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.holdfast.api.Decision;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.api.TransactionKind;
import io.holdfast.core.Attributes;
import io.holdfast.core.Attributes.Header;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Command;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.StoredValue;
import io.holdfast.node.testing.TestServer;
import io.holdfast.rpc.dtm.DtmGrpc;
import io.holdfast.rpc.dtm.DtmGrpc.DtmBlockingStub;
import io.holdfast.rpc.dtm.DtmProto;
import io.holdfast.rpc.dtm.DtmProto.DtmBranchRequest;
import io.holdfast.rpc.dtm.DtmProto.DtmTopicRequest;
import io.holdfast.rpc.dtm.DtmProto.DtmTransOptions;
import java.net.URI;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The gRPC service of dtm. */
class DtmGrpcTest {

    private static final byte[] BYTES = {0, -1, 8};

    private final TestServer server = TestServer.ready();
    private final ManagedChannel channel = NettyChannelBuilder
            .forAddress("127.0.0.1", URI.create(server.server.url()).getPort()).usePlaintext().build();
    private final DtmBlockingStub dtm = DtmGrpc.newBlockingStub(channel);

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.close();
    }

    private static DtmProto.DtmRequest.Builder request(String transType) {
        return DtmProto.DtmRequest.newBuilder().setGid("g1").setTransType(transType);
    }

    private static StatusRuntimeException failure(Runnable call) {
        return catchThrowableOfType(StatusRuntimeException.class, call::run);
    }

    @Test
    void aSagaArrivesWithItsBytesOptionsAndAddresses() {
        server.coordinator.answers(changed(saga("g1", State.RUNNING)));

        var unused = dtm.submit(request("saga").setSteps("""
                [{"action":"127.0.0.1:1/shop.Shop/Pay","compensate":"127.0.0.1:1/shop.Shop/Refund"},
                 {"action":"http://127.0.0.1:1/pay","compensate":""}]""")
                .addBinPayloads(ByteString.copyFrom(BYTES)).addBinPayloads(ByteString.EMPTY)
                .setCustomedData("{\"concurrent\":true}")
                .setTransOptions(DtmTransOptions.newBuilder().setTimeoutToFail(60).setRetryInterval(2)
                        .setRequestTimeout(4).setRetryLimit(5).putBranchHeaders("x-tenant", "b"))
                .build());

        Command.Begin begin = server.coordinator.only(Command.Begin.class);
        assertThat(begin.mode()).isEqualTo(Mode.SAGA);
        assertThat(begin.deadlineMillis()).isEqualTo(60_000);
        assertThat(begin.policy().retryBaseMillis()).isEqualTo(2_000);
        assertThat(begin.policy().requestTimeoutMillis()).isEqualTo(4_000);
        assertThat(begin.policy().retryLimit()).isEqualTo(5);
        assertThat(begin.order().concurrent()).isTrue();
        assertThat(begin.attributes().wire()).isEqualTo("dtm-grpc");
        assertThat(begin.attributes().headers()).containsExactly(new Header("x-tenant", "b"));
        assertThat(begin.branches()).containsExactly(
                new BranchSpec("01", "grpc://127.0.0.1:1/shop.Shop/Pay", "grpc://127.0.0.1:1/shop.Shop/Refund",
                        Payload.of(BYTES)),
                new BranchSpec("02", "http://127.0.0.1:1/pay", "", Payload.EMPTY));
    }

    @Test
    void aTccIsPreparedGetsItsBranchesAndIsDecided() {
        server.coordinator.knows(tcc("g1", State.TRYING));
        server.coordinator.answers(changed(tcc("g1", State.TRYING)));

        // The client for Go sends the steps of a TCC so.
        var prepared = dtm.prepare(request("tcc").setSteps("null").build());
        var registered = dtm.registerBranch(DtmBranchRequest.newBuilder().setGid("g1").setTransType("tcc")
                .setBranchID("01").setBusiPayload(ByteString.copyFrom(BYTES)).putData("confirm", "127.0.0.1:1/a.B/C")
                .putData("cancel", "127.0.0.1:1/a.B/D").build());
        var submitted = dtm.submit(request("tcc").build());
        var aborted = dtm.abort(request("tcc").setRollbackReason("sold out").build());

        assertThat(List.of(prepared, registered, submitted, aborted)).containsOnly(Empty.getDefaultInstance());
        assertThat(server.coordinator.commands()).hasSize(4).element(1).isEqualTo(new Command.Register("g1",
                List.of(new BranchSpec("01", "grpc://127.0.0.1:1/a.B/C", "grpc://127.0.0.1:1/a.B/D",
                        Payload.of(BYTES))),
                false, List.of(), TransactionKind.TCC));
        assertThat(server.coordinator.commands().get(2)).isInstanceOfSatisfying(Command.Decide.class,
                decide -> assertThat(decide.decision()).isEqualTo(Decision.CONFIRM));
        assertThat(server.coordinator.commands().getLast()).isInstanceOfSatisfying(Command.Decide.class, decide -> {
            assertThat(decide.decision()).isEqualTo(Decision.CANCEL);
            assertThat(decide.reason()).isEqualTo("sold out");
        });
    }

    @Test
    void aBranchOfXaHasOneAddress() {
        server.coordinator.knows(DtmTypesTest.stored("g1", Attributes.XA));
        server.coordinator.answers(changed(tcc("g1", State.TRYING)));

        var unused = dtm.registerBranch(DtmBranchRequest.newBuilder().setGid("g1").setTransType("xa").setBranchID("01")
                .putData("url", "127.0.0.1:1/a.B/C").build());

        assertThat(server.coordinator.only(Command.Register.class)).isEqualTo(new Command.Register("g1",
                List.of(new BranchSpec("01", "grpc://127.0.0.1:1/a.B/C", "grpc://127.0.0.1:1/a.B/C", Payload.EMPTY)),
                false, List.of(), TransactionKind.XA));
    }

    @Test
    void theSenderOfAMessageIsAskedOverGrpc() {
        server.coordinator.answers(changed(DtmMessageTest.message(State.TRYING)));

        var unused = dtm.prepare(request("msg").setSteps("[{\"action\":\"127.0.0.1:1/a.B/C\"}]")
                .setQueryPrepared("127.0.0.1:1/a.B/Asked").build());

        Attributes attributes = server.coordinator.only(Command.Begin.class).attributes();
        assertThat(attributes.wire()).isEqualTo(Attributes.MESSAGE);
        assertThat(((KindTerms.Message) server.coordinator.only(Command.Begin.class).kindTerms()).callback().url())
                .isEqualTo("grpc://127.0.0.1:1/a.B/Asked");
    }

    static Stream<Arguments> refusals() {
        return Stream.of(
                Arguments.of(known(tcc("g1", State.CANCELLED)), Status.Code.ABORTED,
                        "current status 'failed', cannot prepare. FAILURE"),
                Arguments.of(known(tcc("g1", State.CONFIRMED)), Status.Code.INTERNAL,
                        "current status 'succeed', cannot prepare: the earlier transaction remains in effect"),
                // FAILED_PRECONDITION would mean that it is still in progress.
                Arguments.of(refused(ErrorCode.WRONG_STATE, null), Status.Code.ABORTED, "said no"),
                Arguments.of(refused(ErrorCode.OVERLOADED, null), Status.Code.RESOURCE_EXHAUSTED, "said no"));
    }

    @ParameterizedTest
    @MethodSource("refusals")
    void aRefusalHasTheStatusThatClientsRead(Reply reply, Status.Code code, String message) {
        server.coordinator.answers(reply);

        Status got = failure(() -> dtm.prepare(request("tcc").build())).getStatus();

        assertThat(got.getCode()).isEqualTo(code);
        assertThat(got.getDescription()).isEqualTo(message);
    }

    @Test
    void whatIsNotFinishedInTimeIsInProgress() {
        server.coordinator.knows(tcc("g1", State.TRYING));
        server.coordinator.answers(changed(tcc("g1", State.CONFIRMING)));

        Status got = failure(() -> dtm.submit(request("tcc")
                .setTransOptions(DtmTransOptions.newBuilder().setWaitResult(true).setRequestTimeout(1)).build()))
                .getStatus();

        assertThat(got.getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
        assertThat(got.getDescription()).contains("ONGOING");
    }

    @Test
    void badInputIsNamed() {
        assertThat(failure(() -> dtm.submit(request("saga").setSteps("[").build())).getStatus().getDescription())
                .startsWith("field steps is not valid JSON");
        assertThat(failure(() -> dtm.submit(request("saga").setSteps("7").build())).getStatus().getDescription())
                .startsWith("field steps: a number");
        assertThat(failure(() -> dtm.submit(request("saga").setSteps("[{\"action\":\"topic://t\"}]").build()))
                .getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(failure(() -> dtm.prepare(request("tcc").setGid("a;b").build())).getStatus().getDescription())
                .contains("semicolons");
        assertThat(server.coordinator.commands()).isEmpty();
    }

    @Test
    void topicsAreChangedAsOverHttp() {
        StoredValue stored = new StoredValue("topics", "paid",
                "[{\"url\":\"grpc://127.0.0.1:1/a.B/C\",\"remark\":\"r\"}]", 7, 0, 0);
        server.coordinator.answers(new Reply.Value(stored, true));
        DtmTopicRequest paid = DtmTopicRequest.newBuilder().setTopic("paid").setURL("127.0.0.1:1/a.B/C")
                .setRemark("r").build();

        assertThat(dtm.subscribe(paid)).isEqualTo(Empty.getDefaultInstance());
        server.coordinator.stores(stored);
        assertThat(dtm.unsubscribe(paid)).isEqualTo(Empty.getDefaultInstance());
        assertThat(dtm.deleteTopic(paid)).isEqualTo(Empty.getDefaultInstance());

        assertThat(server.coordinator.commands()).containsExactly(
                new Command.PutValue("topics", "paid", stored.value(), 0),
                new Command.PutValue("topics", "paid", "[]", 7), new Command.PutValue("topics", "paid", "", 7));
        assertThat(failure(() -> dtm.subscribe(DtmTopicRequest.getDefaultInstance())).getStatus().getDescription())
                .isEqualTo("empty topic");
        assertThat(dtm.newGid(Empty.getDefaultInstance()).getGid()).isEqualTo("gid-1");
    }

    /** The Go client rolls back on ABORTED. */
    @ParameterizedTest
    @CsvSource({"CONFIRMED,INTERNAL", "SETTLED_BY_HAND,INTERNAL", "CANCELLED,ABORTED"})
    void lateRunRollsBackOnlyAFailedWorkflow(State state, Status.Code code) {
        server.coordinator.answers(refused(ErrorCode.WRONG_STATE, DtmWorkflowTest.workflow(state)));

        assertThat(failure(() -> dtm.registerBranch(DtmBranchRequest.newBuilder().setGid("w1").setTransType("workflow")
                .setBranchID("02").putData("op", "action").putData("status", "succeed").build())).getStatus().getCode())
                .isEqualTo(code);
    }

    @ParameterizedTest
    @CsvSource({"saga", "msg"})
    void rerunWithOtherBytesDoesNotCauseARollback(String type) {
        server.coordinator.runsCore();
        var submit = request(type).setSteps("[{\"action\":\"127.0.0.1:1/a.B/C\"}]").addBinPayloads(ByteString.EMPTY);
        var unused = dtm.submit(submit.build());

        Status got = failure(() -> dtm.submit(submit.setBinPayloads(0, ByteString.copyFrom(BYTES)).build()))
                .getStatus();

        assertThat(got.getCode()).isEqualTo(Status.Code.INTERNAL);
        assertThat(got.getDescription()).contains("is taken").doesNotContain("FAILURE");
    }
}
