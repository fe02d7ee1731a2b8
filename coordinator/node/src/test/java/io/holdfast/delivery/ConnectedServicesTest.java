package io.holdfast.delivery;

import static io.holdfast.testkit.Conditions.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.Decision;
import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import io.holdfast.core.Command;
import io.holdfast.core.Core;
import io.holdfast.core.Entry;
import io.holdfast.core.Outcome;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.delivery.branch.InstanceView;
import io.holdfast.delivery.branch.WorkflowSteps;
import io.holdfast.delivery.stream.WireCalls;
import io.holdfast.engine.Participants.Call;
import io.holdfast.engine.Participants.Result;
import io.holdfast.node.testing.TestServer;
import io.holdfast.rpc.v1.BeginRequest;
import io.holdfast.rpc.v1.BindRequest;
import io.holdfast.rpc.v1.Branch;
import io.holdfast.rpc.v1.CoordinatorGrpc;
import io.holdfast.rpc.v1.DescribeReply;
import io.holdfast.rpc.v1.DescribeRequest;
import io.holdfast.rpc.v1.InstanceReport;
import io.holdfast.rpc.v1.OfferedBranch;
import io.holdfast.rpc.v1.PoolFrame;
import io.holdfast.rpc.v1.RegisterRequest;
import io.holdfast.rpc.v1.TryReply;
import io.holdfast.rpc.v1.TryRequest;
import io.holdfast.rpc.v1.VerifyContextRequest;
import io.holdfast.rpc.v1.WorkerCall;
import io.holdfast.rpc.v1.WorkerFrame;
import io.holdfast.rpc.v1.WorkerHandedBack;
import io.holdfast.rpc.v1.WorkerHello;
import io.holdfast.rpc.v1.WorkerResult;
import io.holdfast.rpc.v1.WorkerUnknown;
import io.holdfast.rpc.v1.WorkersGrpc;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which instance receives a call to a branch, with a real core behind the server. */
class ConnectedServicesTest {

    private static final String STOCK = "branch:stock";
    private static final int TIMEOUT_MILLIS = 30_000;

    private final TestServer server = TestServer.ready();
    private final Core core = new Core();
    private final ScheduledExecutorService pings = Executors.newSingleThreadScheduledExecutor();
    private final ManagedChannel channel = NettyChannelBuilder
            .forAddress("127.0.0.1", URI.create(server.server.url()).getPort()).usePlaintext().build();
    private final CoordinatorGrpc.CoordinatorBlockingStub api = CoordinatorGrpc.newBlockingStub(channel);

    @BeforeEach
    void start() {
        apply(new Command.Activate(Core.VERSION));
        server.coordinator.answersEach(this::apply);
    }

    @AfterEach
    void stop() {
        pings.shutdownNow();
        channel.shutdownNow();
        server.close();
    }

    private synchronized Reply apply(Command command) {
        Outcome outcome = core.step(new Entry(core.sequence() + 1, 0, 1, List.of(command)));
        outcome.changed().forEach(server.coordinator::knows);
        return outcome.replies().getFirst();
    }

    private synchronized List<String> recorded() {
        return Objects.requireNonNull(core.find("g")).branches().stream().map(branch -> branch.backwardUrl()).toList();
    }

    private static Branch stock(String id) {
        return Branch.newBuilder().setBranchId(id).setForwardUrl(STOCK).setBackwardUrl(STOCK).build();
    }

    private void beginTcc() {
        api.begin(BeginRequest.newBuilder().setGid("g").addBranches(stock("01")).build());
    }

    private void beginSaga() {
        api.begin(BeginRequest.newBuilder().setGid("g").setMode(io.holdfast.rpc.v1.Mode.MODE_SAGA)
                .addBranches(stock("01")).addBranches(stock("02")).build());
    }

    private static TryRequest.Builder aTry() {
        return TryRequest.newBuilder().setGid("g").setBranchId("01").setAddress(STOCK).setTimeoutMillis(TIMEOUT_MILLIS);
    }

    private Future<TryReply> relay() {
        return CoordinatorGrpc.newFutureStub(channel).try_(aTry().build());
    }

    private CompletableFuture<Result> deliver(Operation operation, String address) {
        CompletableFuture<Result> result = new CompletableFuture<>();
        server.workers.call(new Call("g", Mode.SAGA, "01", operation, address, Payload.EMPTY, List.of(),
                TIMEOUT_MILLIS, "", "java", "1.1"), result::complete);
        return result;
    }

    private static <T> T await(Future<T> future) throws Exception {
        return future.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** An instance that offers the branch, and responds as the test says. */
    private final class Instance extends ScriptedStream {

        Instance(String service, String fence, int slots) {
            this(service, fence, slots, "");
        }

        Instance(String service, String fence, int slots, String implementation) {
            super(channel, pings, WorkerHello.newBuilder().setClientVersion("test").setName(service).setSlots(slots)
                    .addBranches(OfferedBranch.newBuilder().setName("stock").setFence(fence)
                            .setImplementation(implementation)));
        }

        void disconnect() {
            int before = server.workers.services().branches(null).getOrDefault("stock", 0);
            complete();
            eventually(() -> server.workers.services().branches(null).getOrDefault("stock", 0) < before);
        }
    }

    @Test
    void withOneDatabaseTheRegistrationRecordsTheFenceAndStaysIdempotent() throws Exception {
        Instance wallet = new Instance("wallet", "a", 8);
        beginTcc();

        Future<TryReply> reply = relay();

        assertThat(wallet.succeed(wallet.next()).getUrl()).isEqualTo("branch:stock@a");
        assertThat(await(reply).hasDone()).isTrue();
        assertThat(server.coordinator.commands()).hasSize(1);
        wallet.disconnect();
        new Instance("vouchers", "b", 8);
        beginTcc();
        assertThat(api.register(RegisterRequest.newBuilder().setGid("g").addBranches(stock("01")).build()).getChanged())
                .isFalse();
        assertThat(recorded()).containsExactly("branch:stock@a");
        assertThat(await(deliver(Operation.CANCEL, "branch:stock@a"))).isInstanceOf(Result.Unknown.class);
    }

    @Test
    void laterStepsOfASagaAreNotBoundBeforeTheyRun() {
        new Instance("wallet", "a", 8);

        beginSaga();

        assertThat(recorded()).containsExactly("branch:stock@a", STOCK);
    }

    @Test
    void anActionIsBoundBeforeItRunsAndItsRetryReachesTheSameDatabase() throws Exception {
        beginSaga();
        Instance first = new Instance("wallet", "a", 8);
        var unused = deliver(Operation.ACTION, STOCK);
        first.next();
        assertThat(recorded()).containsExactly("branch:stock@a", STOCK);
        assertThat(api.bind(BindRequest.newBuilder().setGid("g").setBranchId("01").setAddress("branch:stock/x").build())
                .getAddress()).isEqualTo("branch:stock@a/x");
        Instance idle = new Instance("wallet", "b", 64);

        unused = deliver(Operation.ACTION, STOCK);

        assertThat(first.next().getUrl()).isEqualTo("branch:stock@a/x");
        assertThat(idle.calls).isEmpty();
    }

    @Test
    void anActionThatLosesTheRaceWithTheCancelDoesNotRun() throws Exception {
        beginSaga();
        Instance wallet = new Instance("wallet", "a", 8);
        apply(new Command.Decide("g", Decision.CANCEL, "", List.of()));

        assertThat(await(deliver(Operation.ACTION, STOCK))).asString().contains("COMPENSATING");
        assertThat(wallet.calls).isEmpty();
    }

    @Test
    void aNameThatTwoServicesOfferIsAmbiguous() throws Exception {
        new Instance("wallet", "a", 8);
        new Instance("vouchers", "b", 8);
        beginTcc();

        assertThat(await(relay()).getUnknown()).contains("ambiguous", "wallet (fence a)", "vouchers (fence b)");
        assertThat(await(deliver(Operation.ACTION, STOCK))).asString().contains("ambiguous");
        assertThat(recorded()).containsExactly(STOCK);
    }

    @Test
    void twoServicesWithOneFenceAndDifferentCodeGetNoCall() throws Exception {
        Instance wallet = new Instance("wallet", "a", 8, "Wallet");
        Instance points = new Instance("points", "a", 8, "Points");

        assertThat(await(deliver(Operation.CONFIRM, STOCK + "@a"))).asString().contains("ambiguous",
                "wallet (fence a)", "points (fence a)");
        assertThat(wallet.calls).isEmpty();
        assertThat(points.calls).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"wallet, RenamedWallet", "wallet-jobs, Wallet", "earlier-release, ''"})
    void eitherTheSameNameOrTheSameCodeMakesThemOneService(String service, String implementation) throws Exception {
        Instance wallet = new Instance("wallet", "a", 64, "Wallet");
        new Instance(service, "a", 8, implementation);

        CompletableFuture<Result> confirm = deliver(Operation.CONFIRM, STOCK + "@a");
        wallet.succeed(wallet.next());
        assertThat(await(confirm)).isInstanceOf(Result.Success.class);
    }

    @Test
    void theNameOfAnImplementationHasALimit() throws Exception {
        CompletableFuture<Throwable> refusal = new CompletableFuture<>();

        WorkersGrpc.newStub(channel).work(new StreamObserver<>() {
            @Override
            public void onNext(PoolFrame frame) {
                // Only the end counts.
            }

            @Override
            public void onError(Throwable error) {
                refusal.complete(error);
            }

            @Override
            public void onCompleted() {
                refusal.cancel(false);
            }
        }).onNext(WorkerFrame.newBuilder()
                .setHello(WorkerHello.newBuilder().setClientVersion("test").setName("wallet").setSlots(1)
                        .addBranches(OfferedBranch.newBuilder().setName("stock").setImplementation("x".repeat(257))))
                .build());

        assertThat(await(refusal)).hasMessageContaining("allowed: 256 characters");
    }

    @Test
    void withoutARecordedFenceACancelReachesEveryDatabaseAndAConfirmTheOneThatAcceptsIt() throws Exception {
        Instance a = new Instance("wallet", "a", 8);
        Instance b = new Instance("vouchers", "b", 8);

        CompletableFuture<Result> cancel = deliver(Operation.CANCEL, STOCK);
        b.succeed(b.next());
        WorkerCall second = a.next();
        assertThat(cancel).isNotDone();
        a.succeed(second);
        assertThat(await(cancel)).isInstanceOf(Result.Success.class);

        CompletableFuture<Result> confirm = deliver(Operation.CONFIRM, STOCK);
        b.respond(b.next(), WorkerResult.newBuilder().setUnknown(WorkerUnknown.newBuilder().setDetail("no Try")));
        a.succeed(a.next());
        assertThat(await(confirm)).isInstanceOf(Result.Success.class);
    }

    @Test
    void aTryNeedsARegisteredUndecidedBranchWithItsAddress() {
        Instance wallet = new Instance("wallet", "a", 8);
        assertThatThrownBy(() -> api.try_(aTry().build())).hasMessageStartingWith("NOT_FOUND");
        beginTcc();
        for (TryRequest.Builder wrong : List.of(aTry().setBranchId("02"), aTry().setAddress("branch:bank"),
                aTry().setAddress("branch:stock@b"))) {
            assertThatThrownBy(() -> api.try_(wrong.build())).hasMessageContaining("register the branch");
        }
        apply(new Command.Decide("g", Decision.CANCEL, "", List.of()));
        assertThatThrownBy(() -> api.try_(aTry().build())).hasMessageStartingWith("FAILED_PRECONDITION");
        assertThat(wallet.calls).isEmpty();
    }

    @Test
    void aTryThatIsHandedBackOrLostWithItsStreamGoesToAnotherInstance() throws Exception {
        Instance leaving = new Instance("wallet", "a", 64);
        Instance crashing = new Instance("wallet", "a", 16);
        beginTcc();
        Future<TryReply> reply = relay();

        leaving.respond(leaving.next(), WorkerResult.newBuilder().setHandedBack(WorkerHandedBack.getDefaultInstance()));
        crashing.next();
        leaving.disconnect();
        Instance staying = new Instance("wallet", "a", 8);
        crashing.disconnect();
        staying.succeed(staying.next());

        assertThat(await(reply).hasDone()).isTrue();
    }

    @Test
    void aTryWithoutAFenceIsNotRetried() {
        Instance wallet = new Instance("wallet", "", 8);
        beginTcc();

        assertThat(api.try_(aTry().setIsRetry(true).build()).getUnknown()).contains("cannot be retried");
        assertThat(wallet.calls).isEmpty();
    }

    @Test
    void aCallTimesOutBehindOthersThatKeepWaiting() throws Exception {
        new Instance("wallet", "a", 1);
        var unused = deliver(Operation.CONFIRM, "branch:stock@a");
        Future<Result> ahead = deliver(Operation.CONFIRM, "branch:stock@a");
        CompletableFuture<Result> behind = new CompletableFuture<>();
        server.workers.call(new Call("g", Mode.TCC, "01", Operation.CONFIRM, "branch:stock@a", Payload.EMPTY,
                List.of(), 100, "", "java", "1.1"), behind::complete);

        assertThat(await(behind)).asString().contains("was busy");
        assertThat(ahead).isNotDone();
    }

    @Test
    void twoBatchesOfConfirmsNeedNoSlot() throws Exception {
        ScriptedStream wallet = new ScriptedStream(channel, pings,
                WorkerHello.newBuilder().setClientVersion("test").setName("wallet")
                        .setSlots(1)
                        .addBranches(OfferedBranch.newBuilder().setName("stock").setFence("a").setConfirmBatch(2)));
        var unused = deliver(Operation.CANCEL, "branch:stock@a");
        unused = deliver(Operation.CANCEL, "branch:stock@a");
        WorkerCall cancel = wallet.next();
        for (int i = 0; i < 5; i++) {
            unused = deliver(Operation.CONFIRM, "branch:stock@a");
        }
        List<WorkerCall> confirms = List.of(wallet.next(), wallet.next(), wallet.next(), wallet.next());

        wallet.succeed(cancel);
        assertThat(WireCalls.call(wallet.next()).operation()).isEqualTo(Operation.CANCEL);
        wallet.succeed(confirms.getFirst());
        assertThat(WireCalls.call(wallet.next()).operation()).isEqualTo(Operation.CONFIRM);
    }

    @Test
    void batchedCancelsAndActionsNeedNoSlot() throws Exception {
        ScriptedStream wallet = new ScriptedStream(channel, pings,
                WorkerHello.newBuilder().setClientVersion("test").setName("wallet").setSlots(1).addBranches(
                        OfferedBranch.newBuilder().setName("stock").setFence("a").setCancelBatch(2).setActionBatch(2)));
        for (Operation operation : List.of(Operation.ACTION, Operation.CANCEL)) {
            for (int i = 0; i < 4; i++) {
                var unused = deliver(operation, "branch:stock@a");
                assertThat(WireCalls.call(wallet.next()).operation()).isEqualTo(operation);
            }
        }
    }

    @Test
    void oneSlotIsReservedForPhaseTwo() throws Exception {
        Instance wallet = new Instance("wallet", "a", 2);
        var unused = deliver(Operation.ACTION, "branch:stock@a");
        unused = deliver(Operation.ACTION, "branch:stock@a");
        wallet.next();

        unused = deliver(Operation.CONFIRM, "branch:stock@a");

        assertThat(WireCalls.call(wallet.next()).operation()).isEqualTo(Operation.CONFIRM);
    }

    @Test
    void withASingleSlotPhaseTwoOvertakesWaitingCalls() throws Exception {
        Instance wallet = new Instance("wallet", "a", 1);
        for (Operation operation : List.of(Operation.ACTION, Operation.ACTION, Operation.CONFIRM)) {
            var unused = deliver(operation, "branch:stock@a");
        }

        for (Operation operation : List.of(Operation.ACTION, Operation.CONFIRM, Operation.ACTION)) {
            assertThat(WireCalls.call(wallet.succeed(wallet.next())).operation()).isEqualTo(operation);
        }
    }

    @Test
    void aCoordinatorWithoutTokensVouchesForNoSignature() {
        assertThat(api.verifyContext(VerifyContextRequest.newBuilder().setContent("g;1;1").setSignature("0").build())
                .getValid()).isFalse();
    }

    private synchronized Future<WorkflowSteps.Result> describe() {
        return new WorkflowSteps(server.workers.services()).describe(Objects.requireNonNull(core.find("g")),
                DescribeRequest.newBuilder().setUrl(STOCK + "@a").build());
    }

    private Instance describing(String fence) {
        Instance instance = new Instance("wallet", fence, 8);
        instance.send(WorkerFrame.newBuilder().setReport(InstanceReport.newBuilder().setSupportsDescribe(true)));
        eventually(() -> server.workers.services().instances(null).stream().allMatch(InstanceView::reported));
        return instance;
    }

    @Test
    void anOlderClientIsListedButNeverQueried() throws Exception {
        Instance old = new Instance("wallet", "a", 8);
        beginSaga();

        assertThat(await(describe())).extracting("reason").isEqualTo(WorkflowSteps.Reason.UNSUPPORTED);
        assertThat(old.queries).isEmpty();
        assertThat(server.workers.services().instances(null).getFirst().branches())
                .containsExactly(new InstanceView.ImplementedBranch("stock", "a", null, null, null, null, null));
    }

    @Test
    void aQueryFailsOverOnlyToAnInstanceWithTheSameDatabase() throws Exception {
        Instance other = describing("b");
        Instance first = describing("a");
        Instance second = describing("a");
        beginSaga();

        Future<WorkflowSteps.Result> result = describe();
        eventually(() -> !first.queries.isEmpty());
        first.disconnect();
        eventually(() -> !second.queries.isEmpty());
        second.send(WorkerFrame.newBuilder().setDescription(
                DescribeReply.newBuilder().setRequestId(second.queries.remove().getRequestId()).setState("running")));

        assertThat(await(result)).isInstanceOf(WorkflowSteps.Available.class);
        assertThat(other.queries).isEmpty();
    }
}
