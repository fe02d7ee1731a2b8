package io.holdfast.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.bench.process.ServerJvm;
import io.holdfast.bench.wire.DtmWire;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A cluster of three server processes on this machine. */
final class ThreeNodes implements AutoCloseable {
    private static final int NODES = 3;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final List<ServerJvm> nodes = new ArrayList<>();

    /** Returns when all nodes listen. If it fails, the workplace ends the processes. */
    ThreeNodes(Run run, Path directory) throws IOException {
        Set<Integer> distinct = new HashSet<>();
        while (distinct.size() < 2 * NODES) {
            distinct.add(ServerJvm.freePort());
        }
        List<Integer> ports = List.copyOf(distinct);
        String members = IntStream.range(0, NODES)
                .mapToObj(
                        i -> "    - n" + i + " 127.0.0.1:" + ports.get(NODES + i) + " http://127.0.0.1:" + ports.get(i))
                .collect(Collectors.joining("\n"));
        for (int i = 0; i < NODES; i++) {
            nodes.add(ServerJvm.start(run.workplace(), new ServerJvm.Start(run.serverMain(), directory.resolve("n" + i),
                    List.of("cluster:", "  node: n" + i, "  members:", members)), ports.get(i)));
        }
        for (ServerJvm node : nodes) {
            node.awaitListening();
        }
    }

    String urls() {
        return nodes.stream().map(ServerJvm::url).collect(Collectors.joining(","));
    }

    /** The process ids by current role: {@code leader}, {@code follower1} and {@code follower2}. */
    Map<String, Long> pids() throws IOException {
        Map<String, Long> pids = new LinkedHashMap<>();
        int followers = 0;
        for (ServerJvm node : nodes) {
            try (DtmWire wire = new DtmWire(node.address())) {
                JsonNode view = JSON.readTree(wire.cluster());
                pids.put(view.path("leader").equals(view.path("node")) ? "leader" : "follower" + ++followers,
                        node.pid());
            }
        }
        return pids;
    }

    @Override
    public void close() {
        nodes.forEach(ServerJvm::close);
    }
}
