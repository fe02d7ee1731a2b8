package io.holdfast.conformance.alibaba;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.components.FreePort;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** Three nodes that serve Seata's clients. */
final class HoldfastCluster {

    private record Node(String id, int apiPort, int raftPort, int seataPort) {
        String url() {
            return "http://127.0.0.1:" + apiPort;
        }
    }

    private final Map<Node, Process> running = new LinkedHashMap<>();

    /** Does not wait for the nodes. */
    HoldfastCluster(JavaProcesses processes, List<String> options) throws IOException {
        List<Node> nodes = new ArrayList<>();
        for (String id : List.of("n1", "n2", "n3")) {
            nodes.add(new Node(id, FreePort.choose(), FreePort.choose(), FreePort.choose()));
        }
        String members = nodes.stream().map(node -> node.id() + " 127.0.0.1:" + node.raftPort() + " " + node.url())
                .collect(Collectors.joining("\", \"", "[\"", "\"]"));
        for (Node node : nodes) {
            Path config = Files.writeString(processes.site().directory().resolve(node.id() + ".yaml"),
                    "data: " + node.id() + "\nport: " + node.apiPort() + "\ncluster:\n  node: " + node.id()
                            + "\n  members: " + members + "\n");
            List<String> arguments = new ArrayList<>(
                    List.of("server", "--config", config.toString(), "--seata", "" + node.seataPort()));
            arguments.addAll(options);
            running.put(node, processes.holdfast(node.id(), arguments));
        }
    }

    String grouplist() {
        return running.keySet().stream().map(node -> "127.0.0.1:" + node.seataPort()).collect(Collectors.joining(";"));
    }

    /** The API of a running node. */
    String url() {
        return running.keySet().iterator().next().url();
    }

    void awaitReady() {
        running.keySet().forEach(node -> await().atMost(Duration.ofMinutes(5)).ignoreExceptions()
                .until(() -> get(node.url() + "/api/v1/cluster").hasNonNull("leader")));
    }

    void killLeader() throws InterruptedException {
        String leader = await().atMost(Duration.ofMinutes(1)).ignoreExceptions()
                .until(() -> get(url() + "/api/v1/cluster").path("leader").asText(""), id -> !id.isEmpty());
        Node node = running.keySet().stream().filter(one -> one.id().equals(leader)).findAny().orElseThrow();
        Objects.requireNonNull(running.remove(node)).destroyForcibly().waitFor();
    }

    private static JsonNode get(String url) throws IOException {
        try (InputStream body = URI.create(url).toURL().openStream()) {
            return new ObjectMapper().readTree(body);
        }
    }
}
