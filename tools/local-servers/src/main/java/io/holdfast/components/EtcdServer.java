package io.holdfast.components;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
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
    private @Nullable SiteProcess process;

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
        String peer = "http://127.0.0.1:" + peerPort;
        SiteProcess started = SiteProcess.start(site, "etcd", List.of(program.toString(), "--data-dir",
                site.directory().resolve("etcd-" + cluster).toString(), "--listen-client-urls", url(),
                "--advertise-client-urls", url(), "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
                "--initial-cluster", "default=" + peer, "--initial-cluster-token", "token-" + cluster));
        process = started;
        started.awaitAnswer(() -> post("/v3/kv/range", "{\"key\":\"YQ==\"}"));
    }

    /** Ends it with SIGKILL. */
    public void stop() throws InterruptedException {
        SiteProcess running = process;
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
