package io.holdfast.components;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An etcd with one node on a free port, with its data at a site. For one thread. */
public final class EtcdServer {
    private static final String SERVER = "etcd";
    private static final Duration ANSWER_WAIT = Duration.ofSeconds(5);

    private final HttpClient http = HttpClient.newHttpClient();
    private final Path program;
    private final Site site;
    private final int port;
    private final int peerPort;
    private int cluster;
    private @Nullable ChildProcess process;

    private EtcdServer(Path program, Site site, int port, int peerPort) {
        this.program = program;
        this.site = site;
        this.port = port;
        this.peerPort = peerPort;
    }

    /** The programs that it needs. */
    public static List<String> programs() {
        return List.of(SERVER);
    }

    /** Starts it and waits until it answers. */
    public static EtcdServer start(Site site) throws MissingProgramException, IOException, InterruptedException {
        EtcdServer started = new EtcdServer(Programs.required(SERVER), site, FreePort.choose(), FreePort.choose());
        started.start();
        return started;
    }

    /** Starts it again with the data that it has. */
    public void start() throws IOException, InterruptedException {
        launch(url(), List.of()).await(() -> post("/v3/kv/range", "{\"key\":\"YQ==\"}"));
    }

    /** Restarts it with the JSON gateway disabled and additional flags. Only gRPC clients can use it afterwards. */
    public void restartWithoutGateway(boolean isTls, String... flags) throws IOException, InterruptedException {
        stop();
        String metrics = "http://127.0.0.1:" + FreePort.choose();
        List<String> all = new ArrayList<>(List.of("--enable-grpc-gateway=false", "--listen-metrics-urls", metrics));
        all.addAll(List.of(flags));
        HttpRequest health = HttpRequest.newBuilder(URI.create(metrics + "/health")).timeout(ANSWER_WAIT).build();
        launch(isTls ? "https://127.0.0.1:" + port : url(), all).await(() -> {
            if (http.send(health, HttpResponse.BodyHandlers.discarding()).statusCode() != 200) {
                throw new IOException("the health check fails");
            }
        });
    }

    /** Creates the user {@code root} and enables authentication. */
    public void requirePassword(String password) throws IOException, InterruptedException {
        post("/v3/auth/user/add", "{\"name\":\"root\",\"password\":\"" + password + "\"}");
        post("/v3/auth/role/add", "{\"name\":\"root\"}");
        post("/v3/auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
        post("/v3/auth/enable", "{}");
    }

    private ChildProcess launch(String clientUrl, List<String> flags) throws IOException {
        String peer = "http://127.0.0.1:" + peerPort;
        List<String> command = new ArrayList<>(List.of(program.toString(), "--data-dir",
                site.directory().resolve("etcd-" + cluster).toString(), "--listen-client-urls", clientUrl,
                "--advertise-client-urls", clientUrl, "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
                "--initial-cluster", "default=" + peer, "--initial-cluster-token", "token-" + cluster));
        command.addAll(flags);
        process = ChildProcess.start(site, "etcd", command);
        return process;
    }

    /** Ends it with SIGKILL. */
    public void stop() throws InterruptedException {
        ChildProcess running = process;
        if (running != null) {
            running.kill();
        }
    }

    /** The next start makes another, empty cluster at the same address. */
    public void forget() {
        cluster++;
    }

    private String url() {
        return "http://127.0.0.1:" + port;
    }

    /** Its address as {@code etcd://HOST:PORT}. */
    public String address() {
        return "etcd://127.0.0.1:" + port;
    }

    private static String encoded(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Sets a key, as {@code etcdctl put} does. */
    public void put(String key, String value) throws IOException, InterruptedException {
        post("/v3/kv/put", "{\"key\":\"" + encoded(key) + "\",\"value\":\"" + encoded(value) + "\"}");
    }

    /** Deletes a key. */
    public void delete(String key) throws IOException, InterruptedException {
        post("/v3/kv/deleterange", "{\"key\":\"" + encoded(key) + "\"}");
    }

    /** Forgets all earlier revisions. */
    public void compact() throws IOException, InterruptedException {
        String header = post("/v3/kv/range", "{\"key\":\"YQ==\"}");
        post("/v3/kv/compaction", "{\"physical\":true,\"revision\":\""
                + header.replaceAll(".*\"revision\":\"(\\d+)\".*", "$1") + "\"}");
    }

    private String post(String path, String body) throws IOException, InterruptedException {
        HttpResponse<String> answer = http.send(HttpRequest.newBuilder(URI.create(url() + path)).timeout(ANSWER_WAIT)
                .POST(HttpRequest.BodyPublishers.ofString(body)).build(), HttpResponse.BodyHandlers.ofString());
        if (answer.statusCode() != 200) {
            throw new IOException(path + ": " + answer.statusCode() + " " + answer.body());
        }
        return answer.body().replace("\n", "");
    }
}
