package io.holdfast.tests.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.api.Action;
import io.holdfast.api.Branch;
import io.holdfast.api.Compensate;
import io.holdfast.api.OngoingException;
import io.holdfast.api.RejectedException;
import io.holdfast.client.Holdfast;
import io.holdfast.client.TenantSource;
import io.holdfast.client.Workflow;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.fence.Dialect;
import io.holdfast.fence.Fence;
import io.holdfast.fence.FenceSettings;
import io.holdfast.tests.process.ApiWire;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.ServerGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Predicate;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

/** Instance reports and workflow steps, from real clients and databases to the API and the command line. */
@Tag("extended")
@Timeout(300)
@SuppressWarnings("NullAway.Init") // set by start
class IntrospectionIT {

    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final FenceSettings CREATE = FenceSettings.defaults().withCreate(FenceSettings.Create.ALWAYS);
    private static final ThreadLocal<@Nullable String> TENANT = new ThreadLocal<>();

    @AutoClose
    private static TenantServer server;
    @AutoClose
    private final SqlServers databases = new SqlServers();

    @Branch(value = "trip", timeout = "30s")
    interface Trip {
        @Action
        void book(String order);

        @Compensate
        void undo(String order);
    }

    @Branch(value = "invoice", timeout = "30s")
    interface Invoice {
        @Action
        void issue(String order);

        @Compensate
        void undo(String order);
    }

    private record Service(Consumer<String> action) implements Trip, Invoice {
        @Override
        public void book(String order) {
            action.accept(order);
        }

        @Override
        public void issue(String order) {
            action.accept(order);
        }

        @Override
        public void undo(String order) {
            // The steps undo themselves.
        }
    }

    private static final class ThreadTenant implements TenantSource {
        @Override
        public @Nullable String tenant() {
            return TENANT.get();
        }

        @Override
        public <T extends @Nullable Object> T callAs(String tenant, Callable<T> work) throws Exception {
            String before = TENANT.get();
            TENANT.set(tenant);
            try {
                return work.call();
            } finally {
                TENANT.set(before);
            }
        }
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        server = new TenantServer(directory);
    }

    private static void book(String order) {
        Workflow.step("quote", String.class, () -> "price of " + TENANT.get(), price -> {
        });
        Workflow.step("terms\033[2J", String.class, () -> "😀".repeat(50_000));
        Workflow.step("approval", () -> {
            throw order.equals("reject")
                    ? new RejectedException("denied", "too expensive")
                    : new OngoingException(Duration.ofHours(1));
        }, () -> {
        });
    }

    private DataSource databasePerTenant(Dialect dialect) throws Exception {
        AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
            @Override
            protected @Nullable Object determineCurrentLookupKey() {
                return TENANT.get();
            }
        };
        router.setDefaultTargetDataSource(new DriverManagerDataSource(databases.create(dialect, "shared")));
        router.setTargetDataSources(Map.of("acme", new DriverManagerDataSource(databases.create(dialect, "acme")),
                "zeta", new DriverManagerDataSource(databases.create(dialect, "zeta"))));
        router.afterPropertiesSet();
        return router;
    }

    private static Fence inMemory() {
        return Fence.steps(new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1"));
    }

    private static String stepsOf(String gid, String branch) {
        return "transactions/" + gid + "/branches/" + branch + ".1/steps";
    }

    private static JsonNode await(String path, Predicate<JsonNode> condition) throws Exception {
        Eventually.holds(path + " changes from " + server.get("root", path), LIMIT,
                () -> condition.test(server.get("root", path)));
        return server.get("root", path);
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void stepsComeFromTheDatabaseOfTheirTenant(Dialect dialect) throws Exception {
        String gid = "acme:" + dialect;
        String path = stepsOf(gid, "trip");
        try (ClientRuntime shop = server.connect("shop")) {
            ThreadTenant tenants = new ThreadTenant();
            shop.useTenants(tenants);
            DataSource db = databasePerTenant(dialect);
            Trip trip = shop.register(Trip.class, new Service(IntrospectionIT::book), Fence.steps(db, CREATE));
            tenants.callAs("acme",
                    () -> shop.saga().gid(gid).deadline(Duration.ofHours(2)).then(trip::book, "wait").start());
            // This gid has no tenant, so the branch id carries it.
            String switched = tenants.callAs("zeta", () -> shop.saga().then(trip::book, "reject").start());
            String rejected = "transactions/" + switched + "/branches/trip.1:tenant:zeta:/steps";

            JsonNode waiting = await(path, page -> page.hasNonNull("waitsUntil") && page.path("steps").size() == 3);
            assertThat(waiting.path("steps").findValuesAsText("state")).containsExactly("done", "done", "started");
            assertThat(waiting.at("/steps/0/result").asText()).isEqualTo("\"price of acme\"");
            assertThat(waiting.at("/steps/1/result").asText()).hasSizeBetween(2_047, 2_048).doesNotContain("?");
            assertThat(waiting.at("/steps/1/resultTruncated").asBoolean()).isTrue();
            JsonNode undone = await(rejected, page -> page.path("state").asText().equals("compensated"));
            assertThat(undone.path("steps").findValuesAsText("state")).containsExactly("undone", "done", "rejected");
            assertThat(undone.toString()).contains("price of zeta", "too expensive");

            assertThat(server.get("acme-viewer", path + "?limit=2").toString()).contains("quote", "\"next\":2")
                    .doesNotContain("price", "approval");
            assertThat(server.get("viewer", path + "?limit=1&after=2").toString()).contains("approval", "\"next\":null")
                    .doesNotContain("terms");
            assertThat(server.get("zeta-viewer", path).path("code").asText()).isEqualTo("not_found");
            assertThat(server.get("viewer", stepsOf(gid, "other")).path("code").asText()).isEqualTo("not_found");
            assertThat(server.get("viewer", path + "?limit=501").toString()).contains("from 1 to 500");
            assertThat(server.run("root", "tx", "steps", gid).out())
                    .contains("running", "price of acme", "Waiting until").doesNotContain("\033");

            tenants.callAs("zeta",
                    () -> new JdbcTemplate(db).update("delete from holdfast_fence_steps where gid <> ''"));
            assertThat(server.get("viewer", rejected).path("status").asText()).isEqualTo("no_record");
            tenants.callAs("zeta", () -> new JdbcTemplate(db).update("drop table holdfast_fence_steps"));
            assertThat(server.get("viewer", rejected).path("status").asText()).isEqualTo("failed");
        }
        await(path, page -> page.path("status").asText().equals("no_instance"));
        assertThat(server.run("viewer", "tx", "steps", gid).exitCode()).isOne();
    }

    @Test
    void aTenantSeesOnlyItsOwnInstancesInFull() throws Exception {
        try (ClientRuntime shop = server.connect("shop"); ClientRuntime acme = server.connect("acme-shop")) {
            acme.register(Invoice.class, new Service(order -> Workflow.step("print", () -> {
            })), inMemory());
            Trip trip = shop.register(Trip.class,
                    new Service(order -> shop.saga().then(shop.branch(Invoice.class)::issue, order).start()),
                    Fence.none());
            String plain = acme.saga().then(trip::book, "a").start();
            String dedicated = acme.saga().then(acme.branch(Invoice.class)::issue, "a").start();

            JsonNode all = await("branches",
                    page -> page.at("/instances/1/branches/0/calls/0").asText().equals("invoice"));
            assertThat(all.findValuesAsText("token")).containsExactly("acme-shop", "shop");
            assertThat(all.findValuesAsText("role")).containsOnly("service");
            assertThat(all.findValuesAsText("fenceKind")).containsExactly("steps", "none");
            assertThat(all.at("/instances/1/calledBranches/0/contractHash").asText()).hasSize(16)
                    .isEqualTo(all.at("/instances/0/branches/0/contractHash").asText());
            assertThat(server.get("acme-viewer", "branches").findValuesAsText("token")).containsExactly("acme-shop",
                    "null");
            assertThat(server.get("zeta-viewer", "branches").toString()).contains("trip").doesNotContain("acme",
                    "invoice");

            await(stepsOf(dedicated, "invoice"), page -> page.path("state").asText().equals("completed"));
            assertThat(server.get("acme-viewer", stepsOf(dedicated, "invoice")).toString()).contains("print");
            assertThat(server.get("viewer", stepsOf(plain, "trip")).path("status").asText()).isEqualTo("not_workflow");
        }
    }

    @Test
    @Tag("nightly")
    void everyNodeOfAClusterServesStepsAndReports(@TempDir Path directory) throws Exception {
        try (ServerGroup cluster = new ServerGroup(directory, 3, "");
                Holdfast shop = Holdfast.connect(Map.of("holdfast.server", String.join(",", cluster.urls())))) {
            cluster.awaitLeader();
            Trip trip = shop.register(Trip.class, new Service(IntrospectionIT::book), inMemory());
            String path = stepsOf(shop.saga().deadline(Duration.ofHours(2)).then(trip::book, "wait").start(), "trip");
            for (String url : cluster.urls()) {
                try (ApiWire node = new ApiWire(url)) {
                    Eventually.holds(url + " serves both", LIMIT, () -> node.get(path).json().path("steps").size() == 3
                            && node.get("branches").json().at("/instances/0/reported").asBoolean());
                }
            }
        }
    }
}
