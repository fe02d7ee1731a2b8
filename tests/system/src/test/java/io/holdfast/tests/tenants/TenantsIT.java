package io.holdfast.tests.tenants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Empty;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.holdfast.components.FreePort;
import io.holdfast.rpc.dtm.DtmProto.DtmTopicRequest;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.Participant;
import io.holdfast.tests.process.ServerProcess;
import io.holdfast.tests.tenants.TenantClient.Response;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server process with 127 tenants, each with an operator's token. */
@Tag("nightly")
class TenantsIT {

    private static final List<String> TENANTS = IntStream.rangeClosed(1, 127).mapToObj(i -> "Brand." + i).toList();
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String TRANSACTIONS = "/api/v1/transactions";
    private static final String DTM = "/api/dtmsvr/";

    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Map<String, Set<String>> gidsByPath = new ConcurrentHashMap<>();
    private Path settings;
    private ServerProcess server;
    private Participant participant;
    private ManagedChannel channel;
    private TenantClient root;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        settings = directory.resolve("settings.yaml");
        declare();
        participant = new Participant(0, call -> {
            gidsByPath.computeIfAbsent(call.path(), path -> ConcurrentHashMap.newKeySet()).add(call.gid());
            return 200;
        });
        int port = FreePort.choose();
        server = ServerProcess.start(directory.resolve("data"), port, "--settings", settings.toString(), "--token-file",
                Files.writeString(directory.resolve("token"), token("root")).toString());
        channel = NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
        server.awaitListening();
        root = client("root");
    }

    @AfterEach
    void stop() throws InterruptedException {
        channel.shutdownNow();
        http.shutdownNow();
        participant.close();
        server.close();
        server.awaitEnd();
    }

    @Test
    void tenThousandForeignRequestsFindAndChangeNothing() throws Exception {
        for (String tenant : TENANTS) {
            Response begun = client(tenant).post(TRANSACTIONS,
                    ("{'gid':'GID','businessKey':'GID','deadlineMillis':3600000,"
                            + "'branches':[{'branchId':'b','confirm':'branch:stock','cancel':'branch:stock'}]}")
                            .replace("GID", tenant + ":order-1"));
            assertThat(begun.status()).as(begun.body()).isEqualTo(201);
        }
        JsonNode before = root.get(TRANSACTIONS + "?limit=1000").json();
        List<ForeignRequest> requests = ForeignRequest.onAllProtocols(participant.url());
        SoftAssertions softly = new SoftAssertions();
        for (ForeignRequest request : requests) {
            softly.assertThat(request.response(client("Brand.1"), "Brand.10:order-1")).contains(request.expected())
                    .as("the response does not reveal whether the gid exists")
                    .isEqualTo(request.response(client("Brand.1"), "Brand.10:missing").replace(":missing", ":order-1"));
        }
        softly.assertAll();

        for (int i = 0; i < 10_000; i++) {
            ForeignRequest request = requests.get(i % requests.size());
            String other = TENANTS.get((i + 1 + i / TENANTS.size()) % TENANTS.size());
            assertThat(request.response(client(TENANTS.get(i % TENANTS.size())), other + ":order-1"))
                    .contains(request.expected());
        }

        assertThat(root.get(TRANSACTIONS + "?limit=1000").json()).isEqualTo(before);
        assertThat(gidsByPath).isEmpty();
        for (String tenant : TENANTS) {
            TenantClient own = client(tenant);
            assertThat(own.get(TRANSACTIONS).json().findValuesAsText("gid")).containsExactly(tenant + ":order-1");
            assertThat(own.get(DTM + "all").json().findValuesAsText("gid")).containsExactly(tenant + ":order-1");
            assertThat(own.post("/api/v1/operator/pause", "{'filter':{'paused':false},'dryRun':true}").json()
                    .path("matched").asInt()).isOne();
            assertThat(own.dtm().newGid(Empty.getDefaultInstance()).getGid()).startsWith(tenant + ":");
        }
        server.sigkill();
        server.startAgain();
        server.awaitListening();
        Eventually.holds("the counts are restored", LIMIT, () -> root.get("/metrics").body().lines()
                .filter(line -> line.startsWith("holdfast_tenant_unfinished{") && line.endsWith(" 1.0"))
                .count() == TENANTS.size());
    }

    @Test
    void declaringAndRemovingATenantUnderLoadPlacesNoOrderTwice() throws Exception {
        List<String> gids = new ArrayList<>();
        for (int change = 0; change < 6; change++) {
            boolean isDeclared = change % 2 == 0;
            int first = gids.size();
            placeOrders(gids);
            declare(isDeclared ? new String[]{"guest"} : new String[0]);
            Eventually.holds("the change applies", LIMIT, () -> {
                placeOrders(gids);
                return client("guest").get(TRANSACTIONS).status() == (isDeclared ? 200 : 401);
            });
            for (int order = first; order < gids.size(); order++) {
                Response repeated = placeOrder(isDeclared && order % 2 == 0 ? client("guest") : root, order);
                assertThat(repeated.status()).as(repeated.body()).isEqualTo(200);
                assertThat(repeated.json().path("gid").asText()).isEqualTo(gids.get(order));
            }
        }
        Eventually.holds("all orders have run", LIMIT,
                () -> root.get("/metrics").body().contains("holdfast_transactions_unfinished 0.0")
                        && gidsByPath.size() == gids.size());
        assertThat(gidsByPath.values()).allSatisfy(ofOneOrder -> assertThat(ofOneOrder).hasSize(1));
        assertThat(server.saidInThisLife()).contains("new tenant guest can access stored transactions");
        System.out.println(gids.size() + " orders were sent twice");
    }

    private void placeOrders(List<String> gids) throws Exception {
        for (int i = 0; i < 50; i++) {
            Response placed = placeOrder(root, gids.size());
            assertThat(placed.status()).as(placed.body()).isEqualTo(201);
            gids.add(placed.json().path("gid").asText());
        }
    }

    /** Even orders are identified by their gid, odd ones by their business key. */
    private Response placeOrder(TenantClient client, int order) throws Exception {
        return client.post("/api/v1/sagas", "{'" + (order % 2 == 0 ? "gid" : "businessKey") + "':'guest:" + order
                + "'," + branches("/" + order) + "}");
    }

    @Test
    void newTenantConfirmsItsFirstOrderWithinFiveSeconds() throws Exception {
        TenantClient added = client("Brand.128");
        String order = "{'gid':'Brand.128:order-1'," + branches("/first") + "}";
        assertThat(added.post("/api/v1/sagas", order).status()).isEqualTo(401);
        long startNanos = System.nanoTime();
        declare("Brand.128");
        Eventually.holds("the order is accepted", LIMIT, () -> added.post("/api/v1/sagas", order).status() == 201);
        assertThat(added.get(TRANSACTIONS + "/Brand.128:order-1/wait").json().path("state").asText())
                .isEqualTo("CONFIRMED");
        Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
        System.out.println("the first order was confirmed after " + elapsed.toMillis() + " ms");
        assertThat(elapsed).isLessThan(Duration.ofSeconds(5));
        assertThat(server.saidInThisLife()).doesNotContain("can access stored transactions");
    }

    @Test
    void topicsAreRestrictedAndAuditedAlsoWhenGidCaseIsIgnored() throws Exception {
        assertThat(root.post("/api/v1/migration/gid-case", "{'ignored':true}").status()).isEqualTo(200);
        TenantClient service = client("subscriber");
        assertThat(subscribe(service, "Brand.2:orders.paid")).isEqualTo(200);
        for (String topic : List.of("Brand.1:orders", "Brand.2:salaries", "Brand.3:orders")) {
            assertThat(subscribe(root, topic)).isEqualTo(200);
            assertThat(subscribe(service, topic)).isEqualTo(403);
            assertThatThrownBy(() -> service.dtm().unsubscribe(DtmTopicRequest.newBuilder().setTopic(topic)
                    .setURL(participant.url() + "/event").build())).hasMessageContaining("PERMISSION_DENIED");
        }
        TenantClient operator = client("Brand.2");
        for (String query : List.of("scanKV", "queryKV")) {
            assertThat(operator.get(DTM + query).json().findValuesAsText("k")).containsExactly("Brand.2:orders.paid",
                    "Brand.2:salaries");
        }
        String message = "{'gid':'GID','trans_type':'msg','wait_result':true,'payloads':['{}'],'steps':[{'action':'topic://TOPIC'}]}";
        assertThat(service.post(DTM + "submit", message.replace("GID", "Brand.2:a").replace("TOPIC", "Brand.3:orders"))
                .body())
                .contains("topic not found");
        String own = message.replace("TOPIC", "Brand.2:salaries");
        assertThat(service.post(DTM + "submit", own.replace("GID", "Brand.2:b")).status()).isEqualTo(200);
        assertThat(service.post(DTM + "submit", own.replace("GID", "Brand.2:B")).body())
                .contains("differs only in case");
        assertThat(gidsByPath).isEqualTo(Map.of("/event", Set.of("Brand.2:b")));

        assertThat(service.send("DELETE", DTM + "topic/Brand.2:orders.paid", "").status()).isEqualTo(403);
        assertThat(operator.send("DELETE", DTM + "topic/Brand.3:orders", "").status()).isEqualTo(403);
        assertThat(operator.send("DELETE", DTM + "topic/Brand.2:salaries", "").status()).isEqualTo(200);
        Eventually.holds("the deletion is audited", LIMIT, () -> auditLines("deleteTopic", "Brand.2:salaries") == 2);
        assertThat(auditLines("subscribe", "Brand.2:orders.paid")).isEqualTo(2);
        assertThat(auditLines("deleteTopic", "Brand.3:orders")).isOne();
        assertThat(server.saidInThisLife()).doesNotContain("s3cret");
    }

    private long auditLines(String command, String topic) {
        return server.saidInThisLife().lines()
                .filter(line -> line.contains("\"command\":\"" + command + '"') && line.contains(topic)).count();
    }

    private int subscribe(TenantClient client, String topic) throws Exception {
        return client.get(DTM + "subscribe?topic=" + topic + "&url=" + participant.url() + "/event%3Fkey%3Ds3cret")
                .status();
    }

    private String branches(String path) {
        return "'branches':[{'branchId':'b','action':'" + participant.url() + path + "'}]";
    }

    private void declare(String... additional) throws Exception {
        List<String> tenants = Stream.concat(TENANTS.stream(), Stream.of(additional)).toList();
        StringBuilder yaml = new StringBuilder("tenants: " + tenants + "\ntokens:\n");
        for (int i = 0; i < tenants.size(); i++) {
            yaml.append("  office-%s: {role: operator, tenant: %s, sha256: '%s'}\n".formatted(i, tenants.get(i),
                    sha256(token(tenants.get(i)))));
        }
        yaml.append("  subscriber: {role: service, tenant: Brand.2, topics: ['Brand.2:orders'], sha256: '%s'}\n"
                .formatted(sha256(token("subscriber"))));
        Files.writeString(settings, yaml.append("version: 1\n"));
    }

    private TenantClient client(String name) throws Exception {
        return new TenantClient(server.url(), http, channel, token(name));
    }

    private static String token(String name) throws Exception {
        return "hf_" + sha256(name);
    }

    private static String sha256(String text) throws Exception {
        return HexFormat.of()
                .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
    }
}
