package io.holdfast.tests.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.holdfast.components.FreePort;
import io.holdfast.rpc.v1.CoordinatorGrpc;
import io.holdfast.rpc.v1.NewGidsRequest;
import io.holdfast.seata.codec.FieldWriter;
import io.holdfast.seata.codec.Frame;
import io.holdfast.tests.process.ApiWire;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.Participant;
import io.holdfast.tests.process.ServerProcess;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.DataInputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a running server shows is what alarms and dashboard ask for, and what docs/reference/metrics.md lists. */
class MetricsIT {

    private static final Path PAGE = MonitoringFiles.ROOT.resolve("docs/reference/metrics.md");
    private static final Duration LIMIT = Duration.ofSeconds(60);
    /** Excludes the metrics of the migration controller, which is a separate process. */
    private static final Pattern ROW = Pattern
            .compile("(?m)^\\| `(holdfast_(?!move_|cluster_member_)[a-z_]+)(?:\\{[a-z,]+})?` \\|");
    private static final Pattern OF_A_TIMER = Pattern.compile("(_seconds)_(?:bucket|count|sum|max)$");

    @Test
    void alarmsDashboardAndPageKnowTheMetricsOfARunningServer(@TempDir Path place) throws Exception {
        Path settings = Files.writeString(place.resolve("settings.yaml"), """
                tenants: [acme]
                flow-rules: [{resource: "*", count: 100}]
                schedule: [{daily: 01:00-02:00, zone: UTC, branch: stock, instances: 2}]
                version: 1
                """);
        int seataPort = FreePort.choose();
        Path config = Files.writeString(place.resolve("holdfast.yaml"),
                "workers: {elsewhere: {most: 2}}\nseata.port: " + seataPort
                        + "\nsettings: " + settings);
        try (ServerProcess server = ServerProcess.start(place.resolve("data"), FreePort.choose(), "--config",
                config.toString());
                Participant participant = new Participant(0, call -> 200);
                ApiWire api = new ApiWire(server.url())) {
            server.awaitListening();
            transaction(api, participant.url());
            overGrpc(server.url());
            overSeata(seataPort);
            assertThat(scrape(server.url())).as("the first scrape has figures")
                    .containsPattern("(?m)^holdfast_transactions_unfinished_limit [1-9]");
            Set<String> wanted = wanted();
            assertThat(wanted).contains("holdfast_transactions_attention", "process_start_time_seconds");
            Eventually.holds("what alarms and dashboard ask for is there", LIMIT, () -> {
                Set<String> missing = new TreeSet<>(wanted);
                missing.removeAll(shown(server.url()));
                // The collector has not run yet.
                return missing.stream().allMatch(name -> name.startsWith("jvm_gc_"));
            });
            assertThat(scrape(server.url())).containsPattern("holdfast_log_append_seconds_count [1-9]")
                    .contains("holdfast_ready 1.0");
            // A counter is shown once its number is known.
            Eventually.holds("all that is listed is there", LIMIT,
                    () -> ofHoldfast(server.url()).containsAll(listed()));
            assertThat(ofHoldfast(server.url())).containsExactlyInAnyOrderElementsOf(listed());
        }
    }

    private static Set<String> ofHoldfast(String url) throws Exception {
        return shown(url).stream().filter(name -> name.startsWith("holdfast_"))
                .map(name -> OF_A_TIMER.matcher(name).replaceAll("$1")).collect(Collectors.toSet());
    }

    private static void transaction(ApiWire api, String participant) throws Exception {
        assertThat(
                api.post("transactions", "{\"gid\":\"g\",\"branches\":[{\"branchId\":\"b\",\"confirm\":\"" + participant
                        + "/confirm\"}]}").status())
                .isEqualTo(201);
        api.post("transactions/g/decision", "{\"decision\":\"confirm\"}");
        assertThat(api.get("transactions/g/wait").json().path("state").asText()).isEqualTo("CONFIRMED");
    }

    private static void overGrpc(String url) {
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", URI.create(url).getPort()).usePlaintext()
                .build();
        try {
            assertThat(CoordinatorGrpc.newBlockingStub(channel).newGids(NewGidsRequest.newBuilder().setCount(1).build())
                    .getGidsList()).hasSize(1);
        } finally {
            channel.shutdownNow();
        }
    }

    /** The timer of a request type exists once such a request has arrived. */
    private static void overSeata(int port) throws Exception {
        byte[] registration = new FieldWriter().int16(101).text16("2.6.0").text16("shop").text16("group").text16("")
                .toBytes();
        byte[] status = new FieldWriter().int16(15).text16("127.0.0.1:1:1").text16("").toBytes();
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout((int) LIMIT.toMillis());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            for (byte[] body : List.of(registration, status)) {
                socket.getOutputStream().write(ByteBufUtil
                        .getBytes(new Frame(Frame.Kind.REQUEST, 1, body).encode(new UnpooledByteBufAllocator(false))));
                // The length of a frame follows its magic number and version.
                in.skipNBytes(3);
                in.skipNBytes(in.readInt() - 7);
            }
        }
    }

    private static Set<String> wanted() throws Exception {
        Set<String> wanted = new TreeSet<>();
        for (JsonNode alarm : MonitoringFiles.alarms()) {
            wanted.addAll(MonitoringFiles.metrics(alarm.path("expr").asText()));
        }
        for (String query : MonitoringFiles.queries()) {
            wanted.addAll(MonitoringFiles.metrics(query));
        }
        // The doctor command writes these to a file.
        wanted.removeIf(name -> name.startsWith("holdfast_doctor_"));
        return wanted;
    }

    private static Set<String> listed() throws Exception {
        return ROW.matcher(Files.readString(PAGE)).results().map(row -> row.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Names of series. */
    private static Set<String> shown(String url) throws Exception {
        return scrape(url).lines().filter(line -> !line.startsWith("#")).map(line -> line.replaceFirst("[{ ].*", ""))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static String scrape(String url) throws Exception {
        try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            return client.send(HttpRequest.newBuilder(URI.create(url + "/metrics")).build(), BodyHandlers.ofString())
                    .body();
        }
    }
}
