package io.holdfast.delivery;

import static io.holdfast.testkit.Conditions.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.holdfast.admission.address.AddressGuard;
import io.holdfast.admission.address.AllowList;
import io.holdfast.admission.address.NameResolver;
import io.holdfast.admission.audit.AuditLog;
import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.admission.settings.NamedToken;
import io.holdfast.admission.settings.Settings;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.api.internal.TenantNames;
import io.holdfast.auth.Role;
import io.holdfast.delivery.scaling.BranchMetrics;
import io.holdfast.dtm.DtmCallbacks;
import io.holdfast.dtm.RepeatedXaCalls;
import io.holdfast.ingress.http.ServerMetrics;
import io.holdfast.node.HttpServer;
import io.holdfast.node.config.ConfigLoader;
import io.holdfast.node.config.ServerConfig;
import io.holdfast.node.config.Setting;
import io.holdfast.node.engine.Nodes;
import io.holdfast.node.engine.RunningEngine;
import io.holdfast.node.testing.TestServer;
import io.holdfast.rpc.v1.BeginRequest;
import io.holdfast.rpc.v1.Branch;
import io.holdfast.rpc.v1.CoordinatorGrpc;
import io.holdfast.rpc.v1.DecideRequest;
import io.holdfast.rpc.v1.Decision;
import io.holdfast.rpc.v1.Mode;
import io.holdfast.rpc.v1.OfferedBranch;
import io.holdfast.rpc.v1.PrepareRequest;
import io.holdfast.rpc.v1.RegisterRequest;
import io.holdfast.rpc.v1.TryReply;
import io.holdfast.rpc.v1.TryRequest;
import io.holdfast.rpc.v1.WorkerHello;
import io.holdfast.runtime.trace.Tracing;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Participant streams of several tokens and tenants, on a server with a real engine. */
@Tag("extended")
@Timeout(60)
class SharedStreamsTest {

    private static final String STOCK = "branch:stock";

    private final Set<String> tenants = new HashSet<>();
    private final Map<String, NamedToken> tokens = new HashMap<>();
    private final Map<String, Integer> limits = new HashMap<>();
    private final LiveSettings settings = new LiveSettings(Settings.EMPTY);
    private final ScheduledExecutorService pings = Executors.newSingleThreadScheduledExecutor();
    private final ServerMetrics metrics = new ServerMetrics();
    private final AddressGuard guard = new AddressGuard(AllowList.parse(AllowList.LOOPBACK), NameResolver.SYSTEM);
    private final ParticipantRouter pool = new ParticipantRouter((call, whenDone) -> {
        throw new AssertionError("unexpected call to " + call.url());
    }, false);
    private final BranchMetrics branches = new BranchMetrics(pool, settings, metrics.registry());
    private final RunningEngine engine;
    private final HttpServer server;
    /** By token: one connection cannot hold the streams of all tenants. */
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();

    SharedStreamsTest(@TempDir Path data) throws Exception {
        ServerConfig config = ConfigLoader.load(null,
                Map.of(Setting.PORT, List.of("0"), Setting.DATA, List.of(data.toString()),
                        Setting.TOKEN, List.of(TestServer.TOKEN)));
        engine = Nodes.start(config, new DtmCallbacks(RepeatedXaCalls.around(pool, 1)));
        server = new HttpServer(config, metrics, guard, pool, Tracing.DISABLED, settings,
                new AuditLog(InstantSource.system()));
        server.start();
        server.serve(engine.coordinator(), engine.metrics());
        branches.start(() -> engine.figures().thenApply(figures -> figures.calls().branchBacklog()));
        grant("orders", Role.SERVICE, null);
        grant("shared", Role.SERVICE, null);
    }

    @AfterEach
    void stop() throws Exception {
        try (metrics; guard; engine; server; branches) {
            pings.shutdownNow();
            channels.values().forEach(ManagedChannel::shutdownNow);
        }
    }

    private static String sha256(String text) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }

    private static String secret(String token) {
        return "hf_" + sha256(token);
    }

    private void grant(String name, Role role, @Nullable String tenant, String... reserved) {
        if (tenant != null) {
            tenants.add(tenant);
        }
        tokens.put(name,
                new NamedToken(name, role, tenant, Set.of(sha256(secret(name))), Set.of(reserved), null, List.of()));
        publish();
    }

    private void publish() {
        settings.update(new Settings(tenants, tokens, List.of(), limits, List.of(), null));
    }

    private Channel as(String token) {
        Channel channel = channels.computeIfAbsent(token,
                name -> NettyChannelBuilder.forAddress("127.0.0.1", server.port()).usePlaintext().build());
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + secret(token));
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private ScriptedStream open(String token, String... addresses) {
        WorkerHello.Builder hello = WorkerHello.newBuilder().setName(token).setSlots(64).setClientVersion("test");
        for (String text : addresses) {
            BranchAddress address = BranchAddress.parse(text);
            hello.addBranches(OfferedBranch.newBuilder().setName(address.name()).setFence(address.fence()));
        }
        return new ScriptedStream(as(token), pings, hello);
    }

    private static BeginRequest.Builder begin(String gid, String address) {
        return BeginRequest.newBuilder().setGid(gid)
                .addBranches(Branch.newBuilder().setBranchId("01").setForwardUrl(address).setBackwardUrl(address));
    }

    private void saga(String token, String gid, String address) {
        CoordinatorGrpc.newBlockingStub(as(token)).begin(begin(gid, address).setMode(Mode.MODE_SAGA).build());
    }

    private void tcc(String gid) {
        CoordinatorGrpc.newBlockingStub(as("orders")).begin(begin(gid, STOCK).build());
    }

    private void cancel(String gid) {
        CoordinatorGrpc.newBlockingStub(as("acme"))
                .decide(DecideRequest.newBuilder().setGid(gid).setDecision(Decision.DECISION_CANCEL).build());
    }

    private Future<TryReply> relay(String token, String gid) {
        return CoordinatorGrpc.newFutureStub(as(token))
                .try_(TryRequest.newBuilder().setGid(gid).setBranchId("01").setAddress(STOCK).setTimeoutMillis(30_000)
                        .build());
    }

    private static void assertEnds(ScriptedStream stream, Status.Code code, String text) throws Exception {
        Status status = stream.end.get(2, TimeUnit.SECONDS);
        assertThat(status.getCode()).isEqualTo(code);
        assertThat(status.getDescription()).contains(text);
    }

    private void awaitOpenBreaker(String target) {
        eventually(() -> engine.figures().join().calls().unreachable().equals(List.of(target)));
    }

    private void awaitGauge(String name, int value) {
        eventually(() -> metrics.scrape().contains("holdfast_branch_" + name + "{branch=\"stock\"} " + value + ".0"));
    }

    @Test
    void onlyWorkersReceiveUrlsAndOnlyServicesOfferBranches() throws Exception {
        grant("cloud", Role.WORKER, null);

        assertEnds(open("shared"), Status.Code.PERMISSION_DENIED, "worker");
        assertEnds(open("cloud", STOCK), Status.Code.PERMISSION_DENIED, "service");
        assertThat(open("cloud").end).isNotDone();
        assertThat(pool.pool().workers()).hasSize(1);
    }

    @Test
    void reservationRefusesOtherTokensAndEndsTheirStreams() throws Exception {
        ScriptedStream earlier = open("shared", STOCK);
        grant("stock-service", Role.SERVICE, null, "stock");
        saga("orders", "g", STOCK);

        assertEnds(earlier, Status.Code.PERMISSION_DENIED, "reserved for token stock-service");
        assertEnds(open("shared", STOCK), Status.Code.PERMISSION_DENIED, "reserved for token stock-service");
        assertThat(earlier.calls).isEmpty();
        assertThat(open("stock-service", STOCK).next().getGid()).isEqualTo("g");
    }

    @Test
    void removingATokenUnderLoadEndsOnlyItsStreamsWithinTwoSeconds() throws Exception {
        grant("cloud", Role.WORKER, null);
        ScriptedStream worker = open("cloud");
        ScriptedStream removed = open("shared", "branch:pay@a");
        ScriptedStream other = open("orders", STOCK + "@a");
        saga("orders", "paying", "branch:pay");
        removed.next();
        Future<?> load = CompletableFuture
                .runAsync(() -> IntStream.range(0, 200).forEach(i -> saga("orders", "g" + i, STOCK)));
        other.succeed(other.next());

        tokens.keySet().retainAll(Set.of("orders"));
        publish();

        assertEnds(removed, Status.Code.UNAUTHENTICATED, "token");
        assertEnds(worker, Status.Code.UNAUTHENTICATED, "token");
        assertEnds(open("shared", "branch:pay@a"), Status.Code.UNAUTHENTICATED, "token");
        for (int i = 1; i < 200; i++) {
            other.succeed(other.next());
        }
        load.get();
        assertThat(other.end).isNotDone();
        assertThat(open("orders", "branch:pay@a").next().getGid()).isEqualTo("paying");
    }

    @Test
    void eachOf127TenantsReceivesOnlyItsOwnCalls() throws Exception {
        ScriptedStream shared = open("shared", STOCK + "@shared");
        List<ScriptedStream> streams = new ArrayList<>();
        for (int i = 0; i < 127; i++) {
            grant("t" + i, Role.SERVICE, "t" + i, "stock");
            streams.add(open("t" + i, STOCK + "@db" + i % 2));
        }

        for (int i = 0; i < 127; i++) {
            ScriptedStream own = streams.get(i);
            saga("orders", "t" + i + ":g", STOCK);
            assertThat(own.succeed(own.next()).getGid()).isEqualTo("t" + i + ":g");
        }
        saga("orders", "undeclared:g", STOCK);

        assertThat(shared.next().getGid()).isEqualTo("undeclared:g");
        assertThat(streams).allMatch(stream -> stream.calls.isEmpty());
        assertThat(pool.services().branches("t0")).isEqualTo(Map.of("stock", 1));
    }

    @Test
    void tenantMustReserveItsBranchSoThatNoCancelGoesToASharedService() throws Exception {
        ScriptedStream shared = open("shared", STOCK + "@none");
        grant("acme", Role.SERVICE, "acme");
        assertEnds(open("acme", STOCK + "@none"), Status.Code.PERMISSION_DENIED, "add stock to its branches");
        assertThat(open("acme", "branch:holdfast-commit@a").end).isNotDone();

        grant("acme", Role.SERVICE, "acme", "stock");
        ScriptedStream own = open("acme", STOCK + "@none");
        tcc("acme:g");
        Future<TryReply> reply = relay("acme", "acme:g");
        own.succeed(own.next());
        assertThat(reply.get().hasDone()).isTrue();
        own.complete();
        eventually(() -> pool.services().branches("acme").get("stock") == null);
        cancel("acme:g");
        awaitGauge("waiting", 1);

        assertThat(open("acme", STOCK + "@none").next().getGid()).isEqualTo("acme:g");
        assertThat(shared.calls).isEmpty();
    }

    @Test
    void transactionKeepsItsServiceWhenTheReservationChanges() throws Exception {
        grant("acme", Role.SERVICE, "acme");
        ScriptedStream shared = open("shared", STOCK + "@none");
        tcc("acme:before");
        grant("acme", Role.SERVICE, "acme", "stock");
        ScriptedStream own = open("acme", STOCK + "@none");
        tcc("acme:during");
        cancel("acme:before");
        assertThat(shared.succeed(shared.next()).getGid()).isEqualTo("acme:before");

        grant("acme", Role.SERVICE, "acme");
        own.end.get();
        cancel("acme:during");
        awaitGauge("waiting", 1);
        grant("acme", Role.SERVICE, "acme", "stock");
        assertThat(open("acme", STOCK + "@none").next().getGid()).isEqualTo("acme:during");
        assertThat(own.calls).isEmpty();
        assertThat(shared.calls).isEmpty();
    }

    @Test
    void localBranchIsRefusedIfAnotherServiceWouldReceiveItsCancel() {
        String local = STOCK + "@none";
        grant("acme", Role.SERVICE, "acme");
        assertThatThrownBy(() -> saga("acme", "acme:s", local)).hasMessageContaining("may not run the branch stock");
        tcc("acme:before");
        saga("shared", "acme:accepted", local);

        grant("acme", Role.SERVICE, "acme", "stock");
        assertThatThrownBy(() -> saga("shared", "acme:s", local)).hasMessageContaining("may not run the branch stock");
        assertThatThrownBy(() -> CoordinatorGrpc.newBlockingStub(as("acme"))
                .register(RegisterRequest.newBuilder().setGid("acme:before")
                        .addBranches(Branch.newBuilder().setBranchId("02").setForwardUrl(local).setBackwardUrl(local))
                        .build()))
                .hasMessageContaining("had not reserved");
        saga("shared", "acme:accepted", local);
        saga("acme", "acme:s", local);
    }

    @Test
    void nestedTransactionCannotLoseItsTenant() {
        var orders = CoordinatorGrpc.newBlockingStub(as("orders"));
        orders.begin(begin("pay-1", STOCK).setParentGid("acme:1").build());
        grant("acme", Role.SERVICE, "acme");
        grant("zeta", Role.SERVICE, "zeta");

        for (String gid : List.of("pay-1", "pay-2")) {
            assertThatThrownBy(() -> orders.begin(begin(gid, STOCK).setParentGid("zeta:1").build()))
                    .hasMessageContaining("such as zeta:" + gid);
        }
        orders.begin(begin("pay-1", STOCK).setParentGid("acme:1").build());
        orders.begin(begin("zeta:pay-1", STOCK).setParentGid("zeta:1").build());
    }

    @Test
    void twoTenantsNeverShareANestedTransaction() {
        grant("acme", Role.SERVICE, "acme");
        var orders = CoordinatorGrpc.newBlockingStub(as("orders"));
        orders.begin(begin("ship-1", STOCK).setBaggage("txn.correlation_id=acme%3A1").build());
        orders.begin(begin("ship-1", STOCK).setBaggage("txn.correlation_id=acme%3A2").build());

        assertThatThrownBy(() -> orders.begin(begin("ship-1", STOCK).setParentGid("undeclared:1").build()))
                .hasMessageContaining("already nested");
        assertThatThrownBy(() -> orders
                .begin(begin("ship-1", STOCK).setBaggage("txn.correlation_id=zeta%3A1,txn.parent_id=plain").build()))
                .hasMessageContaining("already nested");
    }

    @Test
    void nestedTransactionKeepsTheServicesOfItsParent() throws Exception {
        grant("acme", Role.SERVICE, "acme");
        ScriptedStream shared = open("shared", STOCK + "@a");
        tcc("acme:parent");
        grant("acme", Role.SERVICE, "acme", "stock");

        CoordinatorGrpc.newBlockingStub(as("shared"))
                .begin(begin("acme:refund", STOCK + "@a").setMode(Mode.MODE_SAGA).setParentGid("acme:parent").build());
        assertThat(shared.next().getGid()).isEqualTo("acme:refund");
    }

    @Test
    void branchCannotSwitchBetweenDeclaredTenantsOrDedicatedInstances() {
        grant("a", Role.SERVICE, "a");
        grant("b", Role.SERVICE, "b");
        grant("acme", Role.SERVICE, "acme", "stock");
        Map.of("acme:g", "zeta", "zeta:g", "acme", "g", "acme", "a:g", "b").forEach((gid, other) -> {
            BeginRequest.Builder begin = begin(gid, STOCK);
            begin.getBranchesBuilder(0).setBranchId(TenantNames.addToBranchId("stock.1", other));
            assertThatThrownBy(() -> CoordinatorGrpc.newBlockingStub(as("orders")).begin(begin.build()))
                    .hasMessageContaining("cannot switch");
        });
    }

    @Test
    void tenantCannotSendARouteToASharedService() throws Exception {
        grant("acme", Role.SERVICE, "acme");
        ScriptedStream shared = open("shared", STOCK + "@a");
        tcc("acme:g");

        assertThatThrownBy(() -> saga("acme", "acme:s", STOCK + "/zeta")).hasMessageContaining("PERMISSION_DENIED");
        assertThatThrownBy(() -> CoordinatorGrpc.newBlockingStub(as("acme")).try_(TryRequest.newBuilder()
                .setGid("acme:g").setBranchId("01").setAddress(STOCK + "/zeta").setTimeoutMillis(1_000).build()))
                .hasMessageContaining("register the branch before its Try");
        assertThat(shared.calls).isEmpty();
    }

    @Test
    void absentTenantOpensOnlyItsOwnBreaker() throws Exception {
        grant("acme", Role.SERVICE, "acme", "stock");
        grant("zeta", Role.SERVICE, "zeta", "stock");
        ScriptedStream shared = open("shared", STOCK + "@a");
        ScriptedStream zeta = open("zeta", STOCK + "@a");
        IntStream.range(0, 20).forEach(i -> saga("acme", "acme:" + i, STOCK + "@a"));
        awaitOpenBreaker("branch:stock@a (tenant acme)");
        awaitGauge("waiting", 20);

        saga("zeta", "zeta:g", STOCK);

        assertThat(zeta.next().getGid()).isEqualTo("zeta:g");
        assertThat(open("acme", STOCK + "@a").next().getGid()).startsWith("acme:");
        assertThat(shared.calls).isEmpty();
    }

    @Test
    void commitCheckGoesOnlyToTheTokenThatSentTheMessage() throws Exception {
        String check = "branch:holdfast-commit@a";
        ScriptedStream other = open("shared", check);
        IntStream.range(0, 10).forEach(i -> saga("orders", "m" + i, i % 2 == 0 ? check : "branch:holdfast-commit"));
        eventually(() -> engine.figures().join().calls().openTargets() == 2);

        saga("shared", "own", check);

        assertThat(other.next().getGid()).isEqualTo("own");
        ScriptedStream sender = open("orders", check);
        for (int i = 0; i < 10; i++) {
            assertThat(sender.succeed(sender.next()).getGid()).startsWith("m");
        }
        assertThat(other.calls).isEmpty();
    }

    @Test
    void commitCheckOfATccGoesToTheTokenThatPreparedIt() throws Exception {
        grant("acme", Role.SERVICE, "acme");
        String check = "branch:holdfast-commit@a";
        ScriptedStream beginner = open("orders", check);
        ScriptedStream owner = open("acme", check);
        ScriptedStream stock = open("shared", STOCK + "@a");
        tcc("acme:g");

        CoordinatorGrpc.newBlockingStub(as("acme")).prepare(
                PrepareRequest.newBuilder().setGid("acme:g").setCallback(check + "/db").setCheckAfterMillis(1).build());

        assertThat(owner.succeed(owner.next()).getUrl()).isEqualTo(check + "/db");
        assertThat(stock.succeed(stock.next()).getOperation().name()).isEqualTo("OPERATION_CONFIRM");
        assertThat(beginner.calls).isEmpty();
    }

    @Test
    void relayedTryNeedsTheRoleTheTenantAndTheRightToCall() throws Exception {
        tokens.put("narrow", new NamedToken("narrow", Role.SERVICE, null, Set.of(sha256(secret("narrow"))), Set.of(),
                Set.of("pay"), List.of()));
        grant("acme", Role.SERVICE, "acme");
        grant("zeta", Role.SERVICE, "zeta");
        grant("cloud", Role.WORKER, null);
        ScriptedStream stock = open("shared", STOCK + "@a");
        tcc("acme:g");

        assertThatThrownBy(relay("zeta", "acme:g")::get).hasMessageContaining("NOT_FOUND");
        assertThatThrownBy(relay("cloud", "acme:g")::get).hasMessageContaining("PERMISSION_DENIED");
        assertThatThrownBy(relay("narrow", "acme:g")::get).hasMessageContaining("PERMISSION_DENIED");
        assertThat(stock.calls).isEmpty();
        Future<TryReply> reply = relay("acme", "acme:g");
        stock.succeed(stock.next());
        assertThat(reply.get().hasDone()).isTrue();
    }

    @Test
    void relayedTrysCountAgainstTheLimitAndLeaveRoomForConfirm() throws Exception {
        limits.put(STOCK, 4);
        publish();
        ScriptedStream stock = open("shared", STOCK + "@a");
        List<Future<TryReply>> replies = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            tcc("g" + i);
            replies.add(relay("orders", "g" + i));
        }
        awaitGauge("waiting", 7);
        awaitGauge("slots", 64);
        for (String gid : List.of("first", "second")) {
            tcc(gid);
            CoordinatorGrpc.newBlockingStub(as("orders"))
                    .decide(DecideRequest.newBuilder().setGid(gid).setDecision(Decision.DECISION_CONFIRM).build());
        }
        awaitGauge("waiting", 8);
        assertThat(stock.calls).hasSize(4).anyMatch(call -> call.getGid().equals("first"));

        for (int i = 0; i < 12; i++) {
            stock.succeed(stock.next());
        }
        for (Future<TryReply> reply : replies) {
            assertThat(reply.get().hasDone()).isTrue();
        }
        stock.complete();
        awaitGauge("waiting", 0);
        awaitGauge("slots", 0);
    }
}
