package io.holdfast.admission.flow;

import static io.holdfast.testkit.Conditions.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.admission.step.AdmissionStep;
import io.holdfast.admission.step.Chain;
import io.holdfast.admission.tenant.Tenants;
import io.holdfast.api.Decision;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Mode;
import io.holdfast.auth.Principal;
import io.holdfast.auth.Role;
import io.holdfast.core.Attributes;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Command;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.SagaOrder;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.EngineOptions;
import io.holdfast.engine.ForwardingCoordinator;
import io.holdfast.engine.UnfinishedListener;
import io.holdfast.node.config.ConfigLoader;
import io.holdfast.node.config.Setting;
import io.holdfast.node.engine.Nodes;
import io.holdfast.node.engine.RunningEngine;
import io.holdfast.node.testing.Admissions;
import io.holdfast.node.testing.TestTokens;
import io.holdfast.protocol.dtm.DtmNamespaces;
import io.holdfast.testkit.server.RecordingCoordinator;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TenantSharesTest {

    private static final int MAX_UNFINISHED = 100;
    /** A twentieth of the live bytes. */
    private static final Payload LARGE = Payload.of(new byte[200_000]);

    private final LiveSettings settings = new LiveSettings(TestTokens.settings());
    private final Tenants tenants = new Tenants(settings, new SimpleMeterRegistry());
    private RunningEngine engine;
    private Coordinator coordinator;

    @BeforeEach
    void start(@TempDir Path data) throws Exception {
        engine = Nodes.start(ConfigLoader.load(null, Map.of(Setting.DATA, List.of(data.toString()),
                Setting.MAX_UNFINISHED, List.of("" + MAX_UNFINISHED), Setting.MAX_LIVE_BYTES, List.of("4000000"))),
                (call, whenDone) -> {
                });
        coordinator = Admissions.started(settings, tenants, engine.coordinator()).coordinatorOf(Principal.ROOT,
                engine.coordinator());
        assertThat(submit(begin("zeta:first"))).isInstanceOf(Reply.Done.class);
    }

    @AfterEach
    void stop() throws Exception {
        engine.close();
    }

    @Test
    void burstOfBeginsTakesAtMostHalfOfTheTransactions() {
        assertThat(acceptedOf(200, i -> begin("acme:" + i))).isBetween(MAX_UNFINISHED / 4L, MAX_UNFINISHED / 2L);
        IntStream.range(200, 300).forEach(i -> submit(begin("acme:" + i)));

        assertThat(tenants.holdings().of("acme").transactions()).isEqualTo(MAX_UNFINISHED / 2);
        assertRefused(begin("acme:more"), ErrorCode.OVERLOADED);
        assertThat(submit(begin("acme:0"))).as("a retry").isInstanceOf(Reply.Done.class);
        assertThat(submit(begin("zeta:1"))).isInstanceOf(Reply.Done.class);
        StateShares shares = new StateShares(settings, tenants.holdings());
        assertThat(shares.isLight("zeta:2")).isTrue();
        assertThat(shares.isLight("acme:2")).isFalse();

        IntStream.range(0, 3).forEach(i -> submit(new Command.Decide("acme:" + i, Decision.CANCEL, "", List.of())));
        assertThat(submit(begin("acme:more"))).isInstanceOf(Reply.Done.class);
    }

    @Test
    void transactionsWithoutATenantMayTakeEverything() {
        assertThat(acceptedOf(200, i -> begin("undeclared:" + i))).isEqualTo(MAX_UNFINISHED - 1);
    }

    @Test
    void payloadsOfBeginsLeaveBytesForOthers() {
        assertThat(acceptedOf(40, i -> begin("acme:" + i, branch("01", LARGE)))).isBetween(5L, 11L);
        assertThat(submit(begin("zeta:1", branch("01", LARGE)))).isInstanceOf(Reply.Done.class);
    }

    @Test
    void growthOfAcceptedTransactionsLeavesBytesForOthers() {
        submit(begin("acme:results", branch("01", Payload.EMPTY)));
        submit(begin("acme:grows"));
        IntStream.range(0, 40)
                .forEach(i -> submit(new Command.Register("acme:grows", List.of(branch("b" + i, LARGE)))));

        assertThat(tenants.holdings().of("acme").bytes()).isBetween(2_800_000L, 3_300_000L);
        assertRefused(
                new Command.Decide("acme:results", Decision.CONFIRM, "", List.of(new Command.TryResult("01", LARGE))),
                ErrorCode.OVERLOADED);
        assertThat(submit(new Command.Decide("acme:results", Decision.CONFIRM, "", List.of())))
                .isInstanceOf(Reply.Done.class);
        assertThat(submit(begin("zeta:1"))).isInstanceOf(Reply.Done.class);
    }

    @Test
    void topicsOfOneTenantLeaveRoomForOthers() {
        String subscribers = "x".repeat(500_000);
        assertThat(IntStream.range(0, 20).mapToObj(i -> submit(topic("acme:" + i, subscribers))).toList())
                .filteredOn(Reply.Value.class::isInstance).hasSize(9);

        assertRefused(topic("acme:small", "x"), ErrorCode.TOO_LARGE);
        assertThat(submit(topic("zeta:1", subscribers))).isInstanceOf(Reply.Value.class);
        long version = coordinator.values(DtmNamespaces.TOPICS, "acme:0", 1).join().getFirst().version();
        assertThat(submit(new Command.PutValue(DtmNamespaces.TOPICS, "acme:0", "fewer", version)))
                .isInstanceOf(Reply.Value.class);
    }

    @Test
    void topicChangesWaitNeitherForSearchesNorForEachOther() {
        List<Command> unwritten = new CopyOnWriteArrayList<>();
        Coordinator stalled = new ForwardingCoordinator(engine.coordinator()) {
            @Override
            public CompletableFuture<Page> list(ListQuery query) {
                return new CompletableFuture<>();
            }

            @Override
            public CompletableFuture<Reply> submit(Command command) {
                unwritten.add(command);
                return new CompletableFuture<>();
            }
            @Override
            public void reportUnfinishedTo(UnfinishedListener listener) {
            }
        };
        Coordinator acme = Admissions.started(settings, tenants, stalled).coordinatorOf(operatorOf("acme"), stalled);
        assertThat(List.of(acme.list(Coordinator.ListQuery.unfinished("", 1)), acme.submit(topic("acme:1", "x")),
                acme.submit(topic("acme:2", "x")))).noneMatch(CompletableFuture::isDone);

        eventually(() -> unwritten.size() == 2);
    }

    @Test
    void pendingCommandsOfOneTenantLeaveRoomInTheQueue() {
        RecordingCoordinator stalled = new RecordingCoordinator();
        stalled.answersLater(new CompletableFuture<>());
        Command heartbeat = new Command.Heartbeat(List.of());
        List<AdmissionStep> steps = List.of(new QueueShares(FlowClock.SYSTEM));
        Chain acme = new Chain(steps, operatorOf("acme"), stalled, stalled);

        assertThat(
                Stream.generate(() -> acme.proceed(heartbeat)).limit(40_000).filter(reply -> !reply.isDone()).count())
                .isEqualTo(EngineOptions.DEFAULT.maxWaiting() / 2);
        assertThat(new Chain(steps, operatorOf("zeta"), stalled, stalled).proceed(heartbeat)).isNotDone();
    }

    private static Principal operatorOf(String tenant) {
        return Principal.person("ann", Role.OPERATOR, tenant);
    }

    private long acceptedOf(int commands, IntFunction<Command> command) {
        return IntStream.range(0, commands).mapToObj(command).map(coordinator::submit).toList().stream()
                .map(CompletableFuture::join).filter(reply -> !(reply instanceof Reply.Refused)).count();
    }

    private void assertRefused(Command command, ErrorCode code) {
        assertThat(submit(command)).isInstanceOfSatisfying(Reply.Refused.class, refused -> {
            assertThat(refused.code()).isEqualTo(code);
            assertThat(refused.message()).contains("tenant acme has used its share");
        });
    }

    private Reply submit(Command command) {
        return coordinator.submit(command).join();
    }

    private static Command topic(String name, String subscribers) {
        return new Command.PutValue(DtmNamespaces.TOPICS, name, subscribers, 0);
    }

    private static Command begin(String gid, BranchSpec... branches) {
        return new Command.Begin(gid, Mode.TCC, 3_600_000, CallPolicy.NATIVE, SagaOrder.SEQUENTIAL, Attributes.NONE,
                List.of(branches));
    }

    private static BranchSpec branch(String id, Payload payload) {
        return new BranchSpec(id, "branch:stock", "branch:stock", payload);
    }
}
