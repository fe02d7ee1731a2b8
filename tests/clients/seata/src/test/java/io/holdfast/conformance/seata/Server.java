package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.components.FreePort;
import io.holdfast.testkit.component.OwnSite;
import io.holdfast.testkit.server.StartupCache;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The packaged server as a process. It keeps its data and ports across restarts. */
final class Server implements Endpoint, AutoCloseable {

    /** Generous, because a JVM starts slowly on a busy machine. */
    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);
    private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final ObjectMapper JSON = new ObjectMapper();

    /** @param options added to the {@code server} command */
    record Release(String classPath, List<String> options) {
        static final Release CURRENT = new Release(Workspace.SERVER_LIBRARIES.resolve("*").toString(), List.of());
    }

    private final OwnSite site = OwnSite.create("seata");
    private final int seataPort = FreePort.choose();
    private final int apiPort;
    private final Path configuration;
    private Path log = Workspace.newLog("server");
    private Release release;
    private Process process;

    private Server(Release release, int apiPort, String yaml) throws IOException {
        this.release = release;
        this.apiPort = apiPort;
        configuration = Files.writeString(site.directory().resolve("holdfast.yaml"), yaml.isEmpty() ? "{}" : yaml);
        process = launch(configuration);
    }

    /** Returns before the server is ready. */
    static Server launch(String yaml) throws IOException {
        return new Server(Release.CURRENT, FreePort.choose(), yaml);
    }

    static Server launch(Release release) throws IOException {
        return new Server(release, FreePort.choose(), "");
    }

    /** Uses the default settings. */
    static Server launch() throws IOException {
        return launch("{}");
    }

    /** The id of each node is {@code n} and its index. */
    static List<Server> launchCluster(int size) throws IOException {
        return launchCluster(Release.CURRENT, size);
    }

    static List<Server> launchCluster(Release release, int size) throws IOException {
        List<Integer> ports = new ArrayList<>();
        StringBuilder members = new StringBuilder();
        for (int i = 0; i < size; i++) {
            ports.add(FreePort.choose());
            members.append(
                    "  - n" + i + " 127.0.0.1:" + FreePort.choose() + " http://127.0.0.1:" + ports.get(i) + "\n");
        }
        List<Server> nodes = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            nodes.add(new Server(release, ports.get(i), "cluster:\n  node: n" + i + "\n  members:\n" + members));
        }
        return nodes;
    }

    private Process launch(Path file) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("server", "--config", file.toString(), "--data",
                data().toString(), "--port", Integer.toString(apiPort), "--seata", Integer.toString(seataPort)));
        arguments.addAll(release.options());
        return run(log, arguments.toArray(String[]::new));
    }

    private Path data() {
        return site.directory().resolve("data");
    }

    private Process run(Path output, String... arguments) throws IOException {
        List<String> command = new ArrayList<>();
        if (release.equals(Release.CURRENT) && !Workspace.HAS_CUSTOM_JVM_OPTIONS) {
            command.addAll(StartupCache.options(release.classPath()));
        }
        command.addAll(List.of("-cp", release.classPath(), "io.holdfast.cli.Holdfast"));
        command.addAll(List.of(arguments));
        return Workspace.start(Workspace.java(command).redirectErrorStream(true).redirectOutput(output.toFile()));
    }

    void restartFromBackup() throws IOException, InterruptedException {
        restoreBackup();
        revive();
        awaitReady();
    }

    void restartFromBackupAndOldLog() throws IOException, InterruptedException {
        Path old = restoreBackup();
        Files.move(data().resolve("log"), old.resolveSibling("restored-log"));
        Files.move(old.resolve("log"), data().resolve("log"));
        revive();
        awaitReady();
    }

    /** Returns the exit code. */
    int restartFromCopy() throws IOException, InterruptedException {
        Path old = stopAndMoveData();
        assertThat(new ProcessBuilder("cp", "-a", old.toString(), data().toString()).start().waitFor()).isZero();
        revive();
        eventually(START_TIMEOUT, () -> assertThat(process.isAlive()).isFalse());
        return process.exitValue();
    }

    private Path stopAndMoveData() throws IOException {
        stop().join();
        return Files.move(data(), Files.createTempDirectory(site.directory(), "old").resolve("data"));
    }

    /** Returns the previous data directory. */
    private Path restoreBackup() throws IOException, InterruptedException {
        Path old = stopAndMoveData();
        String backup = old.resolveSibling("backup").toString();
        assertThat(
                run(Workspace.newLog("backup"), "store", "backup", "--data", old.toString(), "--to", backup).waitFor())
                .isZero();
        assertThat(run(Workspace.newLog("restore"), "store", "restore", "--from", backup, "--data", data().toString())
                .waitFor()).isZero();
        return old;
    }

    @Override
    public Server awaitReady() {
        eventually(START_TIMEOUT,
                () -> assertThat(!process.isAlive() || output().contains(" listening on http")).isTrue());
        assertThat(process.isAlive()).as("the server is running; see %s", log).isTrue();
        return this;
    }

    @Override
    public int seataPort() {
        return seataPort;
    }

    String output() throws IOException {
        return Files.readString(log);
    }

    void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    /** Sends SIGTERM. */
    CompletableFuture<Process> stop() {
        process.destroy();
        return process.onExit();
    }

    /** Starts it again if it has ended, and returns before it is ready. */
    void revive() throws IOException {
        if (!process.isAlive()) {
            log = Workspace.newLog("server");
            process = launch(configuration);
        }
    }

    /** Stops it, and starts the current build on its data. */
    void upgrade() throws IOException {
        stop().join();
        release = Release.CURRENT;
        revive();
        awaitReady();
    }

    void killAndRestart() throws IOException, InterruptedException {
        kill();
        revive();
        awaitReady();
    }

    JsonNode get(String path) throws IOException, InterruptedException {
        return JSON.readTree(HTTP.send(request(path).build(), HttpResponse.BodyHandlers.ofString()).body());
    }

    int unfinished() throws IOException, InterruptedException {
        return get("overview").findValue("unfinished").asInt();
    }

    int waitingLockRequests() throws IOException, InterruptedException {
        return get("locks").required("waitingRequests").asInt();
    }

    double answeredLockQueries() throws IOException, InterruptedException {
        return HTTP.send(request("../../metrics").build(), HttpResponse.BodyHandlers.ofLines()).body()
                .filter(line -> line.startsWith("holdfast_seata_requests_seconds_count") && line.contains("lock_query"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ')))).sum();
    }

    List<String> needingAttention() throws IOException, InterruptedException {
        return get("transactions?needsAttention=true").findValuesAsText("gid");
    }

    /** Returns the output of {@code holdfast tx show}. */
    String show(String gid) throws IOException, InterruptedException {
        return command("tx", "show", gid);
    }

    /** Runs a {@code holdfast} command against this server, and returns its output. It must succeed. */
    String command(String... arguments) throws IOException, InterruptedException {
        Path output = Workspace.newLog(arguments[0]);
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--server", "http://127.0.0.1:" + apiPort));
        assertThat(run(output, all.toArray(String[]::new)).waitFor()).as(Files.readString(output)).isZero();
        return Files.readString(output);
    }

    /** Returns the status code. */
    int post(String path, Map<String, ?> body) throws IOException, InterruptedException {
        return HTTP.send(request(path).header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body))).build(),
                HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + apiPort + "/api/v1/" + path).normalize())
                .timeout(Eventually.TIMEOUT);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
        site.close();
    }
}
