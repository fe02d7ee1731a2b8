package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The agent's checks of work that a transaction hands to other threads. The shop launches in AT mode, and the service joins in XA mode. */
@Tag("nightly")
@ParameterizedClass
@MethodSource(Dialect.SELECTED)
class SeataAgentHandoffIT {

    private static final String REFUSED = "would survive a rollback";
    private static final String DONE = "done";
    private static final Map<Dialect, Application> SHOPS = new EnumMap<>(Dialect.class);
    private static final Map<Dialect, Application> SERVICES = new EnumMap<>(Dialect.class);

    private final Deployment deployment;
    private final Application shop;
    private final Application service;
    private final Account account;
    private final String xid;

    SeataAgentHandoffIT(Dialect dialect) throws Exception {
        deployment = Deployment.on(dialect);
        Application running = SHOPS.get(dialect);
        shop = running == null ? startShop(deployment, dialect) : running;
        SHOPS.put(dialect, shop);
        running = SERVICES.get(dialect);
        service = running == null
                ? deployment.start("handoff-service", Application.WITH_AGENT, "driver.mode=xa", propagators())
                : running;
        SERVICES.put(dialect, service);
        account = deployment.orders.newAccount();
        xid = shop.begin();
    }

    private static Application startShop(Deployment deployment, Dialect dialect) throws Exception {
        deployment.orders.execute("create table task_log (id int primary key)");
        deployment.orders.execute("create function log_task() returns int " + (dialect == Dialect.POSTGRESQL
                ? "language sql as 'insert into task_log values (2) returning id'"
                : "modifies sql data begin insert into task_log values (2); return 2; end"));
        return deployment.start("handoff-shop", Application.WITH_AGENT, "driver.mode=at",
                "holdfast.agent.unmanagedTables=task_log", "holdfast.agent.unmanagedHosts=mail.invalid", propagators());
    }

    private static String propagators() throws Exception {
        return "driver.propagators=" + Libraries.resolve("propagators.xml", Workspace.BUILD.resolve("propagators.txt"));
    }

    @AfterAll
    static void stopApplications() {
        SHOPS.values().forEach(Application::close);
        SERVICES.values().forEach(Application::close);
    }

    private String run(Application application, String route) {
        return application.scenario(xid, "Handoffs.run", route, account.update(1));
    }

    private void assertVetoed() throws Exception {
        // Older clients return a status instead of throwing.
        var _ = catchThrowable(() -> shop.commit(xid));
        assertThat(shop.status(xid)).contains("Rollback");
        assertThat(account.balance()).isEqualTo(100);
    }

    private void assertCommits(int balance) throws Exception {
        assertThat(shop.commit(xid)).isEqualTo("Committed");
        assertThat(account.balance()).isEqualTo(balance);
    }

    @ParameterizedTest
    @ValueSource(strings = {"pool write", "newPool write", "scheduler write", "forkJoin write", "future write",
            "stage write", "stream write", "thread write", "virtual write", "perTask write", "async write",
            "virtual pool future thread write", "decorated thread write", "pool hikari", "pool SUPPORTS write",
            "pool REQUIRED write", "thread begin write", "pool rest:POST:Other", "pool feign:PUT:Other",
            "named write", "namedList write", "namedVirtual write", "namedScope write", "pool named write",
            "pool response write",
            "timer write", "delayed write", "delayedExecutor write", "ownSequence write", "consumer write",
            "scheduledFork write", "scheduledCallable write", "prototype write", "startup write"})
    void workWithoutTheXidIsRefused(String route) throws Exception {
        assertThat(run(shop, route)).contains(REFUSED);
        assertVetoed();
    }

    @ParameterizedTest
    @ValueSource(strings = {"pool write", "thread interrupt rest:POST:Other",
            "forget:gate:write NOT_SUPPORTED release"})
    void aServiceVetoesTheCommitOfItsCaller(String route) throws Exception {
        assertThat(run(service, route)).contains(REFUSED);
        assertVetoed();
    }

    @ParameterizedTest
    @ValueSource(strings = {"TX_XID", "Holdfast-Seata-Xid"})
    void aRequestWithoutItsXidCannotPassTheWorkOn(String header) throws Exception {
        assertThat(shop.scenario("", "Provider.relay", header, xid, "pool read", account.select())).isEqualTo(DONE);
        for (String route : List.of("rest:POST:Other", "pool write")) {
            assertThat(shop.scenario("", "Provider.relay", header, xid, route, account.update(1))).contains(REFUSED);
        }
        assertVetoed();
    }

    @ParameterizedTest
    @ValueSource(strings = {"NOT_SUPPORTED pool", "pool NOT_SUPPORTED", "pool NOT_SUPPORTED thread",
            "pool REQUIRES_NEW", "lazyPool", "lazyForkJoin", "eventLoop", "sequential", "periodic",
            "foreignStage", "lazyBean", "libraryThread", "NOT_SUPPORTED named",
            "pool rest:POST:Other:mail feign:POST:Other:mail NOT_SUPPORTED"})
    void independentWorkIsAllowed(String route) throws Exception {
        assertThat(run(shop, route + " write")).isEqualTo(DONE);
        assertCommits(101);
    }

    @Test
    void aDiscardedFailureOfAnInlineTaskIsAVeto() throws Exception {
        assertThat(run(shop, "failedInline")).isEqualTo(DONE);
        assertVetoed();
    }

    @Test
    void theAgentCausesNoJvmWarning() throws Exception {
        Process jvm = Workspace.start(Workspace
                .java(List.of("--sun-misc-unsafe-memory-access=warn", Application.WITH_AGENT, "-version"))
                .redirectErrorStream(true));
        assertThat(jvm.getInputStream()).asString(StandardCharsets.UTF_8).contains("version")
                .doesNotContainIgnoringCase("warning", "Holdfast agent");
    }

    @Test
    void readsAndCallsWithAnXidAreAllowed() throws Exception {
        assertThat(shop.scenario(xid, "Handoffs.run",
                "pool read hikari rest:GET:Other feign:HEAD:Other rest:POST:TX_XID feign:POST:TX_XID",
                account.select())).isEqualTo(DONE);
        assertCommits(100);
    }

    @Test
    void anUnmanagedTableIsAllowed() throws Exception {
        assertThat(shop.scenario(xid, "Handoffs.run", "pool write", "insert into task_log values (1)")).isEqualTo(DONE);
        assertCommits(100);
        assertThat(deployment.orders.column("select id from task_log")).contains("1");
    }

    @Test
    void aWritingFunctionIsRefused() throws Exception {
        assertThat(shop.scenario(xid, "Handoffs.run", "pool read", "select log_task()")).contains(REFUSED);
        assertVetoed();
        assertThat(deployment.orders.column("select id from task_log")).doesNotContain("2");
    }

    @Test
    void aTaskThatBindsTheXidIsRolledBack() throws Exception {
        assertThat(run(shop, "decorated write")).isEqualTo(DONE);
        assertThat(account.balance()).isEqualTo(101);
        shop.rollback(xid);
        eventually(() -> assertThat(account.balance()).isEqualTo(100));
    }

    @Test
    void workAfterTheEndIsAllowed() throws Exception {
        run(service, "forget:gate:write");
        run(shop, "forget:gate:write");
        assertCommits(100);
        assertThat(service.scenario("", "Handoffs.release")).isEqualTo(DONE);
        assertThat(shop.scenario("", "Handoffs.release")).isEqualTo(DONE);
        assertThat(run(service, "pool write")).as("under a binding that outlasts the commit").isEqualTo(DONE);
        assertThat(account.balance()).isEqualTo(103);
        assertThat(deployment.server.output()).doesNotContain(xid + ":late:");
    }

    @Test
    void aTaskThatOutlastsItsRequestVetoesTheCommit() throws Exception {
        run(service, "forget:gate:write");

        assertThat(service.scenario("", "Handoffs.release")).contains(REFUSED);
        assertVetoed();
    }

    @Test
    void aTaskThatOutlastsARollbackIsRefused() throws Exception {
        run(service, "forget:gate:write");
        run(shop, "forget:gate:write");
        shop.rollback(xid);

        assertThat(service.scenario("", "Handoffs.release")).contains(REFUSED);
        assertThat(shop.scenario("", "Handoffs.release")).contains(REFUSED);
        assertThat(account.balance()).isEqualTo(100);
    }

    @Test
    void otherTasksStayRefusedAfterTheRollback() throws Exception {
        assertThat(run(shop, "forget:gate:write pool write")).contains(REFUSED);
        assertVetoed();
        assertThat(shop.scenario("", "Handoffs.release")).contains(REFUSED);
        assertThat(account.balance()).isEqualTo(100);
    }

    @Test
    void aWriteThatRacesWithTheCommitIsNeverLost() throws Exception {
        int commits = 0;
        for (int round = 0; round < 40; round++) {
            if (shop.scenario("", "Handoffs.run", "REQUIRED forget:write", account.update(1)).equals(DONE)) {
                commits++;
            }
            shop.scenario("", "Handoffs.release");
        }
        assertCommits(100 + commits);
    }

    @Test
    void aServiceWithoutItsCoordinatorStillRefuses() throws Exception {
        try (Server server = Server.launch("{}");
                Application isolated = new Application(ClientVersion.SELECTED, "isolated", deployment.dialect,
                        List.of(server), Application.WITH_AGENT, "driver.mode=at")) {
            isolated.rollback(isolated.begin());
            server.kill();
            assertThat(run(isolated, "pool write")).contains(REFUSED);
        }
        assertThat(account.balance()).isEqualTo(100);
    }
}
