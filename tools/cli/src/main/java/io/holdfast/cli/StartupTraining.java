package io.holdfast.cli;

import com.sun.net.httpserver.HttpServer;
import io.holdfast.cli.cluster.NodeFiles;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * A training run that the launcher's build starts once, so that Java records the classes of a start
 * (tools/cli/src/main/dist/bin/make-startup-cache). It runs a server on a new directory and a group of three nodes, restarts each on its data,
 * and begins transactions over each wire with a participant. With this record a start takes half the time, and a node that becomes leader
 * for the first time is not slow. Then it puts a server under load, so that Java also records how often methods run: a new server compiles
 * the right ones first. Not for users.
 */
final class StartupTraining {

    private static final Duration LIMIT = Duration.ofSeconds(120);
    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final int NODES = 3;
    /** Beside the ports that tests and benchmarks choose: a build runs all three at the same time. */
    private static final int LOWEST_PORT = 17_000;
    private static final int ABOVE_PORTS = 20_000;
    private static final int OK = 200;
    private static final int BAD = 300;
    private static final int NO_LEADER = 503;

    private static final int CALLERS = 64;

    private final HttpClient client;
    private final String participant;
    private final Duration load;

    private StartupTraining(HttpClient client, String participant, Duration load) {
        this.client = client;
        this.participant = participant;
        this.load = load;
    }

    /** Takes the directory for the data and the seconds of load, 0 for neither load nor a group; ends with 0 if every request was answered. */
    public static void main(String[] arguments) throws Exception {
        if (arguments.length != 2) {
            System.err.println("usage: StartupTraining DIRECTORY SECONDS");
            System.exit(2);
        }
        Path directory = Files.createDirectories(Path.of(arguments[0]));
        HttpServer participant = participant();
        try (HttpClient client = HttpClient.newHttpClient()) {
            StartupTraining training = new StartupTraining(client,
                    "http://127.0.0.1:" + participant.getAddress().getPort(),
                    Duration.ofSeconds(Integer.parseInt(arguments[1])));
            training.oneServer(directory.resolve("data"));
            if (training.load.isPositive()) {
                training.aGroup(directory.resolve("group"));
            }
        }
        System.exit(0);
    }

    private static HttpServer participant() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(OK, -1);
            exchange.close();
        });
        server.start();
        return server;
    }

    private void oneServer(Path data) throws IOException, InterruptedException {
        int port = freePorts(1);
        String url = "http://127.0.0.1:" + port;
        for (String life : List.of("first", "second")) {
            Thread server = run("server", "--data", data.toString(), "--port", Integer.toString(port));
            awaitReady(url);
            transactions(url, life);
            if (life.equals("second")) {
                load(url);
                loadOfJavaClients(url);
            }
            stop(server);
        }
    }

    /** Sagas and TCCs of many callers, each with both of its participants called. */
    private void load(String url) throws InterruptedException {
        long end = System.nanoTime() + load.toNanos();
        try (ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int caller = 0; caller < CALLERS; caller++) {
                String name = "load-" + caller + "-";
                var unused = callers.submit(() -> {
                    for (int i = 0; System.nanoTime() < end; i++) {
                        if (i % 4 == 3) {
                            transactions(url, name + i);
                        } else {
                            saga(url, name + i);
                        }
                    }
                    return null;
                });
            }
        }
    }

    /** The client library is in lib/tools, which an installation may omit. */
    private void loadOfJavaClients(String url) throws IOException, InterruptedException {
        String classPath = System.getProperty("java.class.path");
        Path tools = Path.of(classPath.split(File.pathSeparator, -1)[0]).resolveSibling("tools");
        if (!load.isPositive() || !Files.isDirectory(tools)) {
            return;
        }
        Process clients = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC", "-cp", classPath + File.pathSeparator + tools.resolve("*"),
                "io.holdfast.bench.ClientTraining", url,
                Long.toString(load.toMillis())).inheritIO().start();
        try {
            if (!clients.waitFor(LIMIT.plus(load)) || clients.exitValue() != 0) {
                throw new IllegalStateException("the load of Java clients failed");
            }
        } finally {
            clients.destroyForcibly();
        }
    }

    private void saga(String url, String gid) throws IOException, InterruptedException {
        String step = "{\"action\":\"" + participant + "/action\",\"compensate\":\"" + participant + "/compensate\"}";
        post(url + "/api/dtmsvr/submit", "{\"gid\":\"" + gid + "\",\"trans_type\":\"saga\",\"wait_result\":true,"
                + "\"steps\":[" + step + "," + step + "],\"payloads\":[\"{}\",\"{}\"]}");
    }

    /** Runs all nodes in this process: one of them leads, the others follow and forward requests. */
    private void aGroup(Path directory) throws IOException, InterruptedException {
        List<NodeFiles> nodes = NodeFiles.plan(NODES, freePorts(2 * NODES), directory);
        Thread last = Thread.currentThread();
        for (NodeFiles node : nodes) {
            node.write();
            last = run(node.arguments().toArray(String[]::new));
            // The server installs its signal handlers before it listens.
            awaitAnswer(node.url() + "/health/live");
        }
        transactions(nodes, "-first");
        stop(last);
        run(nodes.getLast().arguments().toArray(String[]::new));
        transactions(nodes, "-second");
    }

    private void transactions(List<NodeFiles> nodes, String life) throws IOException, InterruptedException {
        for (NodeFiles node : nodes) {
            awaitReady(node.url());
        }
        for (NodeFiles node : nodes) {
            transactions(node.url(), node.id() + life);
        }
    }

    private static Thread run(String... command) {
        return Thread.ofPlatform().daemon().start(() -> Holdfast.commandLine(command).execute(command));
    }

    /** Stops the server like SIGTERM does; the signal goes to the server that was started last. */
    private static void stop(Thread last) throws InterruptedException {
        sun.misc.Signal.raise(new sun.misc.Signal("TERM"));
        if (!last.join(LIMIT)) {
            throw new IllegalStateException("not stopped within " + LIMIT);
        }
    }

    private void transactions(String url, String name) throws IOException, InterruptedException {
        String tcc = "{\"gid\":\"" + name + "\",\"trans_type\":\"tcc\"";
        post(url + "/api/dtmsvr/prepare", tcc + "}");
        post(url + "/api/dtmsvr/registerBranch", tcc + ",\"branch_id\":\"01\",\"confirm\":\"" + participant
                + "/confirm\",\"cancel\":\"" + participant + "/cancel\"}");
        post(url + "/api/dtmsvr/submit", tcc + "}");
        await(name + " has exited",
                () -> get(url + "/api/dtmsvr/query?gid=" + name).body().contains("\"succeed\""));
        post(url + "/api/v1/transactions", "{\"gid\":\"" + name + "-native\"}");
        get(url + "/metrics");
    }

    /** The first of {@code count} consecutive free ports, below the range that the system uses for outgoing connections. */
    private static int freePorts(int count) {
        while (true) {
            int first = ThreadLocalRandom.current().nextInt(LOWEST_PORT, ABOVE_PORTS);
            if (IntStream.range(first, first + count).allMatch(StartupTraining::isFree)) {
                return first;
            }
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return probe.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    private void awaitReady(String url) throws IOException, InterruptedException {
        awaitAnswer(url + "/health/ready");
    }

    private void awaitAnswer(String url) throws IOException, InterruptedException {
        await(url + " responds with " + OK, () -> {
            try {
                return get(url).statusCode() == OK;
            } catch (IOException e) {
                // The port is not open yet.
                return false;
            }
        });
    }

    private static void await(String what, Condition condition) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        while (!condition.holds()) {
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException("timed out after " + LIMIT + " waiting until: " + what);
            }
            Thread.sleep(PAUSE);
        }
    }

    /** A condition to wait for. */
    private interface Condition {
        boolean holds() throws IOException, InterruptedException;
    }

    private HttpResponse<String> get(String url) throws IOException, InterruptedException {
        return client.send(HttpRequest.newBuilder(URI.create(url)).build(), BodyHandlers.ofString());
    }

    private void post(String url, String json) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url)).header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(json)).build();
        await(url + " accepts " + json, () -> {
            HttpResponse<String> response = client.send(request, BodyHandlers.ofString());
            if (response.statusCode() >= BAD && response.statusCode() != NO_LEADER) {
                throw new IllegalStateException(url + " returned " + response.statusCode() + ": " + response.body());
            }
            return response.statusCode() < BAD;
        });
    }
}
