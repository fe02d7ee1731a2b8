package io.holdfast.cli.cluster;

import io.holdfast.cli.client.BaseCommand;
import io.holdfast.runtime.process.OwnerOnly;
import io.holdfast.runtime.process.StopSignal;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/**
 * Runs a group of nodes on this machine until it is stopped. Each node is a process with its own readable configuration, so that an
 * operator can kill and restart it by hand. Exit codes: 0 stopped, 1 a node did not start, 2 usage.
 */
@Command(name = "cluster", description = "Runs a local cluster for evaluation.")
public final class ClusterCommand extends BaseCommand {

    private static final int MOST_NODES = 9;
    private static final int MOST_PORT = 65_535;
    private static final Duration START_LIMIT = Duration.ofSeconds(120);
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(2);
    private static final long POLL_MILLIS = 100;
    private static final long STOP_MILLIS = 20_000;
    private static final int OK = 200;

    private final Class<?> program;

    @Option(names = "--nodes", defaultValue = "3", paramLabel = "N", description = "Number of nodes: 1, 3, 5, 7 or 9 (default: ${DEFAULT-VALUE}).")
    private int nodes;

    @Option(names = "--base-port", defaultValue = "36800", paramLabel = "PORT", description = "API port of the first node. The API ports of the other nodes follow, then one replication port"
            + " per node (default: ${DEFAULT-VALUE}).")
    private int basePort;

    @Option(names = "--data", defaultValue = "./cluster-data", paramLabel = "DIR", description = "Cluster directory. Each node has a subdirectory with its configuration and output (default: ${DEFAULT-VALUE}).")
    private Path data = Path.of("cluster-data");

    /** @param program the main class that runs the command {@code server} */
    public ClusterCommand(Class<?> program) {
        this.program = program;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        requireAllowed();
        OwnerOnly.fromNowOn();
        List<NodeProcess> started = new ArrayList<>();
        try (StopSignal stop = new StopSignal()) {
            List<NodeFiles> plan = NodeFiles.plan(nodes, basePort, data);
            for (NodeFiles files : plan) {
                files.write();
            }
            for (NodeFiles files : plan) {
                started.add(NodeProcess.start(program, files));
            }
            return watch(started, stop);
        } finally {
            started.forEach(NodeProcess::stop);
            for (NodeProcess process : started) {
                process.awaitEnd(STOP_MILLIS);
            }
        }
    }

    private void requireAllowed() {
        if (nodes < 1 || nodes > MOST_NODES || nodes % 2 == 0) {
            throw usage("--nodes=" + nodes + ", allowed: 1, 3, 5, 7 or 9");
        }
        int highest = MOST_PORT - 2 * nodes + 1;
        if (basePort < 1 || basePort > highest) {
            throw usage("--base-port=" + basePort + ", allowed: 1 to " + highest);
        }
    }

    private int watch(List<NodeProcess> started, StopSignal stop) throws IOException, InterruptedException {
        try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(ANSWER_LIMIT).build()) {
            long giveUpAtNanos = System.nanoTime() + START_LIMIT.toNanos();
            for (NodeProcess process : started) {
                while (!isReady(http, process)) {
                    if (stop.await(POLL_MILLIS)) {
                        return ExitCode.OK;
                    }
                    if (!process.isAlive() || System.nanoTime() - giveUpAtNanos > 0) {
                        err().println("holdfast cluster: node " + process.files().id() + (process.isAlive()
                                ? " is not ready after " + START_LIMIT.toSeconds() + " s"
                                : " exited with code " + process.exitCode()) + ". Its last output:\n"
                                + process.lastOutput());
                        return ExitCode.SOFTWARE;
                    }
                }
                out().println("node " + process.files().id() + " " + process.files().url() + " pid=" + process.pid()
                        + " config=" + process.files().config());
            }
        }
        out().println(
                "cluster of " + started.size() + " nodes is ready; send requests to any of them. Ctrl-C stops it");
        awaitStop(started, stop);
        return ExitCode.OK;
    }

    private void awaitStop(List<NodeProcess> started, StopSignal stop) throws InterruptedException {
        List<NodeProcess> alive = new ArrayList<>(started);
        while (!stop.await(POLL_MILLIS)) {
            for (NodeProcess process : List.copyOf(alive)) {
                if (!process.isAlive()) {
                    alive.remove(process);
                    out().println("node " + process.files().id() + " exited with code " + process.exitCode()
                            + "; restart it with: holdfast server --config " + process.files().config());
                }
            }
        }
    }

    private static boolean isReady(HttpClient http, NodeProcess process) throws InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(process.files().url() + "/health/ready"))
                .timeout(ANSWER_LIMIT).build();
        try {
            return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() == OK;
        } catch (IOException e) {
            return false;
        }
    }
}
