package io.holdfast.tests.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.client.grpc.GrpcClients;
import io.holdfast.admin.health.CheckResult;
import io.holdfast.admin.health.Finding;
import io.holdfast.admin.health.Risk;
import io.holdfast.api.Action;
import io.holdfast.api.Branch;
import io.holdfast.api.Compensate;
import io.holdfast.client.Holdfast;
import io.holdfast.fence.Fence;
import io.holdfast.redis.RedisFence;
import io.holdfast.rpc.v1.OfferedBranch;
import io.holdfast.rpc.v1.WorkerFrame;
import io.holdfast.rpc.v1.WorkerHello;
import io.holdfast.rpc.v1.WorkerPing;
import io.holdfast.rpc.v1.WorkersGrpc;
import io.holdfast.testkit.component.RedisServer;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.Place;
import io.lettuce.core.RedisClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Risks in Java services. Most are fixed by deploying corrected code. */
@Tag("nightly")
@SuppressWarnings("NullAway.Init") // set by start
class ServiceRisksIT {

    private static final Work IDLE = new Work(_ -> {
    });

    @AutoClose
    private static Doctor doctor;

    @Branch("stock")
    interface Stock {
        @Action
        void run(String order);

        @Compensate
        void undo(String order);
    }

    @Branch("stock")
    interface NumberedStock {
        @Action
        void run(Long order);

        @Compensate
        void undo(Long order);
    }

    @Branch("payment")
    interface Payment {
        @Action
        void run(String order);

        @Compensate
        void undo(String order);
    }

    @Deprecated
    @Branch("legacy")
    interface Legacy {
        @Action
        void run(String order);

        @Compensate
        void undo(String order);
    }

    private record Work(Consumer<String> action) implements Stock, NumberedStock, Payment, Legacy {
        @Override
        public void run(String order) {
            action.accept(order);
        }

        @Override
        public void run(Long order) {
            run(order.toString());
        }

        @Override
        public void undo(String order) {
            // The actions change no data.
        }

        @Override
        public void undo(Long order) {
            undo(order.toString());
        }
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        doctor = Doctor.start(directory, Place.HERE, Doctor.entry("admin", "admin"));
    }

    private static Holdfast connect(String service, String token) {
        return connectWithSecret(service, Doctor.token(token));
    }

    private static Holdfast connectWithSecret(String service, String secret) {
        return Holdfast
                .connect(Map.of("holdfast.server", doctor.url(), "holdfast.name", service, "holdfast.token", secret));
    }

    /** Writes a service's build file, with one version in a property. */
    private static Path pom(Path directory) throws IOException {
        return Files.writeString(directory.resolve("pom.xml"),
                """
                        <project>
                          <modelVersion>4.0.0</modelVersion>
                          <groupId>example</groupId><artifactId>stock</artifactId><version>1</version>
                          <properties><holdfast.version>0.0.1</holdfast.version></properties>
                          <dependencies>
                            <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-client</artifactId><version>${holdfast.version}</version></dependency>
                            <dependency><groupId>example</groupId><artifactId>contract</artifactId><version>7.0</version></dependency>
                          </dependencies>
                        </project>
                        """);
    }

    private static <B> Holdfast deploy(String service, Class<B> contract, Fence fence) {
        Holdfast client = connect(service, "shop");
        client.register(contract, contract.cast(IDLE), fence);
        return client;
    }

    private static Fence database(String name) {
        return Fence.local(new DriverManagerDataSource("jdbc:h2:mem:doctor-" + name + ";DB_CLOSE_DELAY=-1"));
    }

    private static void awaitReports(int instances) throws Exception {
        Eventually.holds("the instances report", Duration.ofMinutes(1),
                () -> doctor.get("viewer", "branches").findValuesAsText("reported")
                        .equals(Collections.nCopies(instances, "true")));
    }

    @Test
    void instanceWithAnotherContractAndFence(@TempDir Path directory) throws Exception {
        try (var _ = deploy("stock", Stock.class, database("stock"))) {
            try (var _ = deploy("stock", NumberedStock.class, Fence.none())) {
                Path pom = pom(directory);
                doctor.paste(doctor.awaitFound(Risk.CONTRACT_MISMATCH, "stock"),
                        Map.of("SERVICE_POM", pom.toString(), "CONTRACT", "example:contract", "CONTRACT_VERSION",
                                "8.0"));
                assertThat(pom).content().contains(">8.0<", ">0.0.1<");
                doctor.paste(doctor.awaitPrinted(Risk.FENCE_MISMATCH, "stock"), Map.of());
                doctor.awaitFound(Risk.UNPROTECTED_BRANCH, "without a fence");
            }
            try (var _ = deploy("stock", Stock.class, database("stock"))) {
                awaitReports(2);
                doctor.awaitClean(Risk.CONTRACT_MISMATCH);
                doctor.awaitClean(Risk.FENCE_MISMATCH);
                doctor.awaitClean(Risk.UNPROTECTED_BRANCH);
            }
        }
    }

    @Test
    void servicesThatCallEachOther() throws Exception {
        try (Holdfast stock = connect("stock", "shop")) {
            stock.register(Stock.class, new Work(order -> {
                if (order.equals("first")) {
                    stock.saga().then(stock.branch(Payment.class)::run, order).start();
                }
            }), Fence.none());
            try (Holdfast bank = connect("bank", "shop")) {
                bank.register(Payment.class,
                        new Work(_ -> bank.saga().then(bank.branch(Stock.class)::run, "second").start()), Fence.none());
                bank.saga().then(bank.branch(Stock.class)::run, "first").start();
                doctor.awaitFound(Risk.CALL_CYCLE, "bank -> stock -> bank");
            }
            try (var _ = deploy("bank", Payment.class, Fence.none())) {
                awaitReports(2);
                doctor.awaitClean(Risk.CALL_CYCLE);
            }
        }
    }

    /** Connects with an earlier version and without a report. */
    @Test
    void outdatedClient(@TempDir Path directory) throws Exception {
        var stream = GrpcClients.builder(doctor.url()).addHeader("Authorization", "Bearer " + Doctor.token("shop"))
                .responseTimeoutMillis(0).build(WorkersGrpc.WorkersBlockingV2Stub.class).work();
        stream.write(
                WorkerFrame.newBuilder()
                        .setHello(WorkerHello.newBuilder().setName("old").setService("old").setClientVersion("0.0.1")
                                .setSlots(1)
                                .addBranches(OfferedBranch.newBuilder().setName("old").setFence("a")))
                        .build());
        try (var _ = new Load(200,
                () -> stream.write(WorkerFrame.newBuilder().setPing(WorkerPing.newBuilder().setNumber(1)).build()))) {
            Path pom = pom(directory);
            doctor.paste(doctor.awaitFound(Risk.OUTDATED_CLIENT, "old"), Map.of("SERVICE_POM", pom.toString()));
            assertThat(pom).content().contains(">7.0<",
                    ">" + doctor.get("viewer", "nodes").findPath("version").asText() + "<");
            assertThat(doctor.check(Risk.CONTRACT_MISMATCH).status()).isEqualTo(CheckResult.Status.SKIPPED);
        } finally {
            stream.cancel("upgrade", null);
        }
        try (var _ = deploy("old", Stock.class, database("stock"))) {
            awaitReports(1);
            doctor.awaitGone(Risk.OUTDATED_CLIENT, "old");
        }
    }

    @Test
    void deprecatedBranch() throws Exception {
        try (Holdfast shop = deploy("shop", Legacy.class, database("shop"))) {
            doctor.awaitFound(Risk.DEPRECATED_BRANCH, "No connected service");
            shop.saga().then(shop.branch(Legacy.class)::run, "order").start();
            doctor.awaitFound(Risk.DEPRECATED_BRANCH, "still called by shop");
        }
        try (var _ = deploy("shop", Stock.class, database("stock"))) {
            doctor.awaitClean(Risk.DEPRECATED_BRANCH);
        }
    }

    @Test
    void branchWithoutAnInstance() throws Exception {
        try (Holdfast shop = connect("shop", "shop")) {
            shop.saga().deadline(Duration.ofHours(1)).then(shop.branch(Payment.class)::run, "order").start();
            Finding finding = doctor.awaitPrinted(Risk.MISSING_INSTANCE, "branch:payment");
            shop.register(Payment.class, IDLE, database("bank"));
            doctor.paste(finding, Map.of());
            doctor.awaitClean(Risk.MISSING_INSTANCE);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"admin", "root"})
    void serviceWithAnAdminToken(String admin, @TempDir Path directory) throws Exception {
        Path file = directory.resolve("stock.token");
        try (Holdfast stock = connect("stock", admin)) {
            stock.register(Stock.class, IDLE, database("stock"));
            Finding finding = doctor.awaitPrinted(Risk.ADMIN_TOKEN, "used by stock");
            assertThat(doctor.attempt(finding, Map.of("TOKEN_NAME", "shop", "TOKEN_FILE", file.toString()), "").out())
                    .contains("already exists");
            doctor.paste(finding, Map.of("TOKEN_NAME", "was-" + admin, "TOKEN_FILE", file.toString()));
            assertThat(doctor.attempt(finding, Map.of("TOKEN_NAME", "another", "TOKEN_FILE", file.toString()), "")
                    .exitCode())
                    .as("the file exists").isNotZero();
        }
        String secret = Files.readString(file).strip();
        Eventually.holds("the new token is valid", Duration.ofMinutes(1), () -> doctor.accepts(secret));
        try (Holdfast stock = connectWithSecret("stock", secret)) {
            stock.register(Stock.class, IDLE, database("stock"));
            awaitReports(1);
            doctor.awaitClean(Risk.ADMIN_TOKEN);
        }
        assertThat(doctor.get(admin, "nodes").has("nodes")).as("the admin token keeps its role").isTrue();
    }

    @Test
    void redisThatEvicts() throws Exception {
        RedisServer.require();
        try (RedisServer redis = RedisServer.start("--appendonly", "yes", "--appendfsync", "always");
                RedisClient client = RedisClient.create("redis://127.0.0.1:" + redis.port());
                RedisFence fence = new RedisFence(client, null);
                var _ = deploy("stock", Stock.class, fence)) {
            awaitReports(1);
            redis.command("CONFIG", "SET", "maxmemory", "1gb", "maxmemory-policy", "allkeys-lru");
            doctor.paste(doctor.awaitPrinted(Risk.REDIS_EVICTION, "allkeys-lru"),
                    Map.of("REDIS_URL", "redis://127.0.0.1:" + redis.port()));
            doctor.awaitClean(Risk.REDIS_EVICTION);
        }
    }
}
