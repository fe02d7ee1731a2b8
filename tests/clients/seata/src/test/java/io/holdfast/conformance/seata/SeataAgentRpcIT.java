package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The agent with Dubbo, gRPC and HSF. A call is {@code FRAMEWORK:TRANSPORT:OPTIONS}, followed by the steps of its handler. */
@Tag("nightly")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SeataAgentRpcIT {

    static final List<String> IN_PROCESS = List.of("dubbo:injvm:seata", "dubbo:injvm:none", "dubbo:injvm:TX_XID",
            "grpc:direct:seata", "grpc:direct:unmanaged", "grpc:direct:header");

    private static final String REFUSED = "would survive a rollback";
    private static final String DONE = "done";

    private final Deployment deployment = Deployment.on(Dialect.POSTGRESQL);
    private final Application shop = deployment.shop();
    private final Application service = deployment.start("rpc-service", Application.WITH_AGENT, "driver.mode=at",
            "holdfast.agent.unmanagedHosts=127.0.0.2", "holdfast.agent.acceptAsynchronousCalls=true",
            "--class-path=" + compileCalls());
    private Account account;
    private String xid;

    SeataAgentRpcIT() throws Exception {
    }

    static String compileCalls() throws Exception {
        ClientVersion client = ClientVersion.SELECTED;
        Path directory = Files.createDirectories(Workspace.BUILD.resolve("rpc").resolve(client.number()));
        String libraries = String.join(File.pathSeparator,
                Libraries.resolve("rpc/frameworks.xml", directory.resolveSibling("classpath.txt")), client.classPath(),
                Workspace.DRIVER.toString());
        return client.compile(directory, libraries, "rpc/*.java", source -> client.isAtLeast("2.7")
                ? source.replace("MotanTransactionFilter", "MotanTransactionConsumerFilter")
                : source) + File.pathSeparator + libraries;
    }

    @BeforeEach
    void begin() throws Exception {
        account = deployment.orders.newAccount();
        xid = shop.begin();
    }

    @AfterAll
    void stop() {
        service.close();
    }

    private String run(String route) {
        return service.scenario(xid, "Handoffs.run", route, account.update(1));
    }

    private void assertVetoed() throws Exception {
        // Older clients return a status instead of throwing.
        var _ = catchThrowable(() -> shop.commit(xid));
        assertThat(shop.status(xid)).contains("Rollback");
        assertThat(account.balance()).isEqualTo(100);
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo:injvm:seata", "dubbo:injvm:none", "grpc:direct:seata", "dubbo:dubbo:seata",
            "dubbo:tri:seata", "grpc:netty:seata"})
    void writesInAndAfterACallAreRolledBack(String call) throws Exception {
        assertThat(run(call + ":write write")).isEqualTo(DONE);
        assertThat(account.balance()).isEqualTo(102);
        shop.rollback(xid);
        eventually(() -> assertThat(account.balance()).isEqualTo(100));
    }

    @ParameterizedTest
    @CsvSource({"grpc:netty:seata;throwingLate:write, has failed after onCompleted()",
            "grpc:netty:seata;writingLate:write, follows the response to its caller"})
    void workAfterAGrpcResponseIsVetoed(String call, String reason) throws Exception {
        run(call.replace(';', ','));

        eventually(() -> assertThat(deployment.server.output().lines())
                .anyMatch(line -> line.contains(xid) && line.contains(reason)));
        eventually(this::assertVetoed);
    }

    @Test
    void failureAfterTheResultOfAStubReachesItsCaller() {
        assertThat(run("dubbo:stub:plain")).contains("insufficient funds");
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo:stub:launching", "dubbo:tri:seata,launch"})
    void dubboLauncherCannotRespondBeforeItsCommit(String call) {
        assertThat(service.scenario("", "Handoffs.run", call, "")).contains("sends its response before its commit");
    }

    @ParameterizedTest
    @ValueSource(strings = {"REQUIRED:write", "pool:REQUIRED:write", "thread:future:REQUIRES_NEW:write",
            "grpc/netty/seata/REQUIRED/write", "servlet/REQUIRED/write", "pool:servlet/REQUIRED/write"})
    void retryOfADubboLauncherIsRefused(String handler) throws Exception {
        assertThat(service.scenario("", "Handoffs.run",
                "dubbo:dubbo:seata,reserve.timeout=5000,stalled=once:" + handler, account.update(1)))
                .contains("it is a retry");

        assertThat(account.balance()).isEqualTo(101);
    }

    @Test
    void retryOfAGrpcLauncherIsRefused() throws Exception {
        assertThat(service.scenario("", "Handoffs.run", "grpc:netty:seata,retried:REQUIRED:write", account.update(1)))
                .contains("it is a retry");
        assertThat(service.scenario("", "Handoffs.run", "grpc:netty:seata:REQUIRED:write", account.update(1)))
                .isEqualTo(DONE);

        assertThat(account.balance()).isEqualTo(101);
    }

    @Test
    void resentRequestOfAServletLauncherIsRefused() throws Exception {
        assertThat(service.scenario("", "Handoffs.run", "resentServlet:REQUIRED:write", account.update(1)))
                .contains("it is a retry");

        assertThat(account.balance()).isEqualTo(101);
    }

    @Test
    void retryMayCallOtherServicesOutsideATransaction() {
        assertThat(service.scenario("", "Handoffs.run", "resentServlet:pool:grpc/netty/seata:dubbo/dubbo/seata", ""))
                .isEqualTo(DONE);
    }

    @Test
    void facadeDoesNotHideAConsumerWithoutTheAgent() {
        assertThat(service.scenario("", "Handoffs.run", "dubbo:dubbo:seata,provider,anonymous,facade:REQUIRED:write",
                account.update(1))).contains("a consumer without the agent may have repeated its call");
    }

    @Test
    void dubboLauncherNeedsAWaiverForAConsumerWithoutTheAgent() throws Exception {
        String call = "dubbo:dubbo:seata,provider,anonymous:REQUIRED:write";
        assertThat(service.scenario("", "Handoffs.run", call, account.update(1)))
                .contains("list driver.rpc.DubboCalls$Stock in holdfast.agent.servicesWithoutRetries");
        try (Application vouching = deployment.start("vouching", Application.WITH_AGENT, "driver.mode=at",
                "holdfast.agent.servicesWithoutRetries=driver.rpc.DubboCalls$Stock",
                "--class-path=" + compileCalls())) {
            assertThat(vouching.scenario("", "Handoffs.run", call, account.update(1))).isEqualTo(DONE);
        }

        assertThat(account.balance()).isEqualTo(101);
    }

    @Test
    void providerWithoutFiltersCannotIgnoreTheXid() throws Exception {
        assertThat(run("dubbo:unfiltered:seata:write")).contains("nothing has bound yet");
        assertVetoed();
    }

    @ParameterizedTest
    @FieldSource("IN_PROCESS")
    void theCallerKeepsItsContext(String call) {
        assertThat(run(call + " context")).isEqualTo(xid + " AT");
        assertThat(run("TCC " + call + " context")).isEqualTo(xid + " TCC");
        assertThat(run("NOT_SUPPORTED " + call + " context")).isEqualTo("null null");
        assertThat(shop.commit(xid)).isEqualTo("Committed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"forget:gate:write dubbo:injvm:seata release",
            "forget:gate:write grpc:direct:seata release", "thread dubbo:injvm:TX_XID write",
            "thread grpc:direct:header write"})
    void tasksAreStillFollowedAfterAnInProcessCall(String route) throws Exception {
        assertThat(run(route)).contains(REFUSED);
        assertVetoed();
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo:dubbo:seata", "grpc:netty:seata"})
    void aHandlerCannotWriteInTheModeOfItsCaller(String call) throws Exception {
        assumeTrue(call.startsWith("dubbo") || ClientVersion.SELECTED.isAtLeast("2.0"),
                "older clients do not send the mode over gRPC");
        assertThat(run("TCC " + call + ":write")).contains("passed on the TCC mode");
        assertThat(run("TCC " + call + ":pool:write")).contains(REFUSED);
        assertVetoed();
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo", "tri"})
    void aHandlerDoesNotForwardTheXidThatItHasSuspended(String protocol) throws Exception {
        assertThat(run("dubbo:%1$s:seata:NOT_SUPPORTED:dubbo/%1$s/seata/write".formatted(protocol))).isEqualTo(DONE);
        assertThat(shop.rollback(xid)).isEqualTo("Rollbacked");
        assertThat(account.balance()).isEqualTo(101);
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo:dubbo", "grpc:netty"})
    void anAsynchronousHandlerIsVetoedBeforeItsWrite(String transport) throws Exception {
        CompletableFuture<String> response = CompletableFuture
                .supplyAsync(() -> run(transport + ":seata,async:gate:write"));
        eventually(() -> assertThat(deployment.server.get("transactions/" + xid).path("branches")).isNotEmpty());
        service.scenario("", "Handoffs.openGate");

        assertThat(response.join()).contains(REFUSED);
        assertVetoed();
        assertThat(deployment.server.get("transactions/" + xid + ":late:refused").path("incident").asBoolean())
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"sofa", "motan", "brpc"})
    void aTaskCannotCallThroughSeatasFilter(String framework) throws Exception {
        assumeTrue(!framework.equals("brpc") || ClientVersion.SELECTED.isAtLeast("1.6"));
        assertThat(run("filter:" + framework + ":seata:context")).isEqualTo(xid + " AT");

        assertThat(run("pool filter:" + framework + ":seata:context")).contains("a call over", REFUSED);
        assertVetoed();
    }

    @Test
    void aDubboStreamIsRefused() throws Exception {
        assertThat(run("dubbo:tri:seata,stream:write")).contains("a Dubbo stream would continue");
        assertVetoed();
    }

    @Test
    void aDubboStreamIsRefusedWithoutFilters() throws Exception {
        assertThat(run("dubbo:unfilteredTri:seata,stream:write")).contains("a Dubbo stream would continue");
        assertVetoed();
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo:dubbo:seata,reserve.return=false", "SAGA dubbo:dubbo:seata,reserve.return=false",
            "dubbo:tri:seata,async=true", "dubbo:dubbo:seata,attachedAsync", "dubbo:dubbo:seata,merger=true",
            "dubbo:dubbo:seata,cluster=failsafe",
            "dubbo:dubbo:seata,mock=throw"})
    void aDubboCallThatHidesItsFailureIsRefused(String call) throws Exception {
        // A mock replaces the exception.
        assertThat(run(call + ":write")).contains(call.contains("mock") ? "mock" : "can fail unnoticed");
        assertVetoed();
    }

    @Test
    void aCachedDubboResultIsRefused() throws Exception {
        assertThat(run("dubbo:dubbo:seata,cache=expiring:write")).contains("has called no provider");
        var _ = catchThrowable(() -> shop.commit(xid));
        assertThat(shop.status(xid)).contains("Rollback");
        eventually(() -> assertThat(account.balance()).isEqualTo(100));
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo:dubbo", "dubbo:tri", "dubbo:injvm", "SAGA dubbo:dubbo"})
    void theFallbackOfADubboFilterIsRefused(String call) throws Exception {
        assertThat(run(call + ":seata,fallback")).isEqualTo(DONE);
        assertThat(run(call + ":seata,fallback,decline")).contains("its provider has failed", "servicesWithFallback");
        assertVetoed();
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo", "tri", "injvm"})
    void aDubboFilterCannotEraseAFailure(String protocol) throws Exception {
        assertThat(run("dubbo:" + protocol + ":seata,eraser")).isEqualTo(DONE);
        assertThat(run("dubbo:" + protocol + ":seata,eraser,decline")).contains("its provider has failed");
        assertVetoed();
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo:seata,provider,cache", "dubbo:seata,provider,fallback",
            "dubbo:seata,provider,eraser",
            "tri:seata,provider,eraser"})
    void aDubboProviderCannotSubstituteASuccess(String call) throws Exception {
        assertThat(run("NOT_SUPPORTED dubbo:" + call)).isEqualTo(DONE);
        assertThat(deployment.server.get("transactions/" + xid).path("branches")).isEmpty();

        assertThat(run("dubbo:" + call)).isEqualTo(DONE);
        assertVetoed();
    }

    @Test
    void aCaughtDubboTimeoutPreventsTheCommit() throws Exception {
        try {
            assertThat(run("dubbo:dubbo:seata,reserve.timeout=200,retries=0:gate")).contains("RpcException");
        } finally {
            service.scenario("", "Handoffs.openGate");
        }
        assertVetoed();
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo", "tri"})
    void dubboCannotRetryAfterATimeout(String protocol) throws Exception {
        assertThat(run("dubbo:" + protocol + ":seata,reserve.timeout=3000,stalled=once:write")).isEqualTo(DONE);

        eventually(this::assertVetoed);
        assertThat(deployment.server.output()).contains("Dubbo has repeated a call");
    }

    @Test
    void anIndependentDubboCallMayFallBack() {
        assertThat(run("NOT_SUPPORTED dubbo:dubbo:seata,fallback,decline")).isEqualTo(DONE);
        assertThat(run("dubbo:unmanaged:seata,fallback,decline")).isEqualTo(DONE);
        assertThat(shop.commit(xid)).isEqualTo("Committed");
    }

    @Test
    void aListedDubboServiceMayFallBack() throws Exception {
        try (Application waived = deployment.start("rpc-fallback", Application.WITH_AGENT, "driver.mode=at",
                "holdfast.agent.servicesWithFallback=driver.rpc.DubboCalls$Stock", "--class-path=" + compileCalls())) {
            for (String call : List.of("fallback,decline", "cache=expiring", "cluster=failsafe", "provider,eraser")) {
                assertThat(waived.scenario(xid, "Handoffs.run", "dubbo:dubbo:seata," + call, account.update(1)))
                        .isEqualTo(DONE);
            }
            assertThat(shop.commit(xid)).isEqualTo("Committed");
        }
    }

    @Test
    void aHandlerFailsIfItsVetoIsUndelivered() throws Exception {
        try (Server server = Server.launch("seata.acceptedRisks: []");
                Application cutOff = new Application(ClientVersion.SELECTED, "cut-off", Dialect.POSTGRESQL,
                        List.of(server), Application.WITH_AGENT, "driver.mode=at", "--class-path=" + compileCalls())) {
            String overDubbo = cutOff.begin();
            String overGrpc = cutOff.begin();
            server.kill();

            // The handlers catch the failure of their write.
            assertThat(cutOff.scenario(overDubbo, "Handoffs.run", "dubbo:dubbo:seata,retries=0:write",
                    account.update(1))).contains("has not received its veto");
            assertThat(cutOff.scenario(overGrpc, "Handoffs.run", "grpc:netty:seata:write", account.update(1)))
                    .contains("StatusRuntimeException: UNKNOWN");
            assertThat(account.balance()).isEqualTo(100);
        }
    }

    /** The provider has an xid that Seata's filter does not bind, as has any filter before that. */
    @Test
    void aDubboProviderCannotWriteBeforeItsXidIsBound() throws Exception {
        assertThat(run("dubbo:unmanaged:marker:write")).contains("comes from a global transaction");
        assertVetoed();
    }

    @Test
    void anHsfCallOnTheCallersThreadIsRefused() throws Exception {
        assumeTrue(ClientVersion.SELECTED.isAtLeast("2.6"));
        assertThat(run("hsf:direct:seata write")).contains("already has its xid");
        assertVetoed();
    }

    @Test
    void aGrpcServerDoesNotKeepTheModeOfAnEarlierRequest() {
        assertThat(run("TCC grpc:netty:seata")).isEqualTo(DONE);
        assertThat(run("NOT_SUPPORTED grpc:netty:seata")).isEqualTo(DONE);
        assertThat(run("grpc:netty:seata:context")).endsWith(xid + " AT");
    }

    @Test
    void onlyAsynchronousCallsNeedTheirWaiver() throws Exception {
        try (Application strict = deployment.start("rpc-default", Application.WITH_AGENT, "driver.mode=at",
                "--class-path=" + compileCalls())) {
            assertThat(strict.scenario(xid, "Handoffs.run", "dubbo:dubbo:seata dubbo:tri:seata grpc:netty:seata", ""))
                    .isEqualTo(DONE);
            for (String route : List.of("dubbo:dubbo:seata,async", "pool dubbo:dubbo:TX_XID",
                    "pool grpc:netty:header")) {
                assertThat(strict.scenario(shop.begin(), "Handoffs.run", route, ""))
                        .contains("acceptAsynchronousCalls");
            }
        }
    }

    @Test
    void aCaughtFailureOfAGrpcHandlerPreventsTheCommit() throws Exception {
        assertThat(run("write grpc:netty:seata,failing")).contains("UNKNOWN");
        eventually(this::assertVetoed);
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo:dubbo", "dubbo:tri", "grpc:netty"})
    void aCaughtRejectionPreventsTheCommit(String transport) throws Exception {
        assertThat(run(transport + ":seata,rejecting")).contains("business failure");
        assertVetoed();
    }

    @Test
    void theWaiverCoversOnlyARejectionBeforeTheWrite() throws Exception {
        try (Application waived = deployment.start("rpc-rejections", Application.WITH_AGENT, "driver.mode=at",
                "holdfast.agent.acceptRejectedCalls=true", "--class-path=" + compileCalls())) {
            for (String transport : List.of("dubbo:dubbo", "dubbo:tri", "grpc:netty")) {
                xid = shop.begin();
                assertThat(waived.scenario(xid, "Handoffs.run", transport + ":seata,rejecting", account.update(1)))
                        .contains("business failure");
                assertThat(shop.commit(xid)).isEqualTo("Committed");

                xid = shop.begin();
                assertThat(
                        waived.scenario(xid, "Handoffs.run", transport + ":seata,rejecting:write", account.update(1)))
                        .contains("business failure");
                eventually(this::assertVetoed);
            }
        }
    }

    @Test
    void aCaughtGrpcDeadlinePreventsTheCommit() throws Exception {
        assertThat(run("write grpc:netty:header,deadline:gate")).contains("DEADLINE_EXCEEDED");
        service.scenario("", "Handoffs.openGate");
        eventually(this::assertVetoed);
    }

    @Test
    void aGrpcHandlerCannotRespondWithinALocalTransaction() throws Exception {
        assertThat(run("grpc:netty:seata,transactional")).isEqualTo(DONE);

        assertVetoed();
        assertThat(deployment.server.output()).contains("has sent its response within a local transaction");
    }

    @Test
    void aGrpcLauncherCannotRespondBeforeItsCommit() throws Exception {
        assertThat(run("NOT_SUPPORTED grpc:netty:none,launching:write")).contains("StatusRuntimeException: UNKNOWN");

        eventually(() -> assertThat(account.balance()).isEqualTo(100));
        assertThat(deployment.server.output()).contains("sends its response before its commit");
    }

    @Test
    void aGrpcServiceMayRespondOnTheThreadOfItsLauncher() {
        assertThat(run("REQUIRES_NEW grpc:direct:seata:write")).isEqualTo(DONE);
    }

    @Test
    void aGrpcServerNeedsSeatasInterceptor() throws Exception {
        try (Application strict = deployment.start("rpc-bare", Application.WITH_AGENT, "driver.mode=at",
                "holdfast.agent.acceptHandedOverXids=false", "--class-path=" + compileCalls())) {
            assertThat(strict.scenario("", "Handoffs.run", "grpc:netty:seata,bare REQUIRED grpc:netty:seata", ""))
                    .isEqualTo(DONE);

            assertThat(strict.scenario("", "Handoffs.run", "REQUIRED grpc:netty:seata,bare:write", account.update(1)))
                    .isNotEqualTo(DONE);
            assertThat(account.balance()).isEqualTo(100);
            assertThat(deployment.server.output()).contains("has received an xid that nothing binds");
        }
    }

    @Test
    void aGrpcHandlerCannotRespondUnderAGlobalLock() {
        assertThat(run("NOT_SUPPORTED grpc:netty:none,transactional")).isEqualTo(DONE);
        assertThat(run("NOT_SUPPORTED grpc:netty:none,locking")).contains("StatusRuntimeException: UNKNOWN");
    }

    @ParameterizedTest
    @ValueSource(strings = {"grpc:netty:seata,marked", "dubbo:tri:seata,marked=true"})
    void aCallOverHttp2NamesItsTransaction(String call) {
        assertThat(run(call)).isEqualTo(DONE);
        assertThat(shop.commit(xid)).isEqualTo("Committed");
    }

    /** The first call stands for one whose proxy has dropped the xid. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            grpc:netty:unmanaged,proxied:write  | comes from a global transaction
            grpc:netty:seata,metered:write      | nothing has bound yet
            grpc:netty:seata,retried:write      | has received a retry
            grpc:netty:seata,enveloped-failing  | replaced the failure of a gRPC handler
            """)
    void aGrpcServerVetoesWorkThatItsCallerWouldMisjudge(String route, String reason) throws Exception {
        int logged = deployment.server.output().length();

        run(route);

        eventually(this::assertVetoed);
        assertThat(deployment.server.output().substring(logged)).contains(reason);
    }

    @Test
    void aStreamCannotWriteBeforeItsXidIsBound() throws Exception {
        assertThat(run("grpc:netty:seata,stream:write")).contains("nothing has bound yet");
        assertVetoed();
    }

    @Test
    void theCallerKeepsItsXidAfterARefusedUnbind() throws Exception {
        assertThat(run("pendingEntity:dubbo:injvm:seata context")).isEqualTo(xid + " AT");
        assertVetoed();
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo:dubbo:none", "dubbo:tri:none", "pool dubbo:dubbo:seata", "grpc:netty:none",
            "grpc:direct:none", "grpc:netty:credentials", "pool grpc:netty:seata", "grpc:netty:RequestService/Create"})
    void aCallWithoutTheXidIsNotSent(String route) throws Exception {
        assertThat(run(route + ":write")).contains(REFUSED, "no TX_XID header");
        assertVetoed();
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo:dubbo:TX_XID", "dubbo:tri:tx_xid", "pool dubbo:dubbo:TX_XID", "dubbo:dubbo:echo",
            "dubbo:unmanaged:none", "pool dubbo:unmanaged:seata", "NOT_SUPPORTED dubbo:dubbo:none",
            "TCC dubbo:dubbo:none",
            "grpc:netty:seata,credentials", "grpc:netty:xidCredentials", "pool grpc:netty:header",
            "grpc:netty:unmanaged", "grpc:direct:safe", "NOT_SUPPORTED grpc:netty:none", "SAGA grpc:netty:none",
            "grpc:netty:Request/request", "pool grpc:netty:etcdserverpb.KV/Put",
            "grpc:netty:grpc.health.v1.Health/Check",
            "grpc:netty:opentelemetry.proto.collector.trace.v1.TraceService/Export"})
    void callsWithTheXidAndExemptCallsAreAllowed(String route) {
        assertThat(run(route)).isEqualTo(DONE);
        assertThat(shop.commit(xid)).isEqualTo("Committed");
    }
}
