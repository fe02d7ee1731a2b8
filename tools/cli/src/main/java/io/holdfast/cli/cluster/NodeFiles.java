package io.holdfast.cli.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Directory and configuration of one node.
 *
 * @param directory of the node
 * @param api       port for requests
 * @param text      of the configuration
 */
public record NodeFiles(String id, Path directory, int api, String text) {

    /**
     * Plans the files of each node.
     *
     * @param basePort the first port for requests; the ports for the logs follow after those for requests
     */
    public static List<NodeFiles> plan(int nodes, int basePort, Path directory) {
        StringBuilder members = new StringBuilder();
        for (int i = 0; i < nodes; i++) {
            members.append(
                    "    - n" + (i + 1) + " 127.0.0.1:" + (basePort + nodes + i) + " http://127.0.0.1:" + (basePort + i)
                            + "\n");
        }
        return IntStream.range(0, nodes).mapToObj(i -> {
            String id = "n" + (i + 1);
            Path own = directory.resolve(id);
            String text = "data: " + quoted(own.resolve("data").toAbsolutePath().normalize()) + "\nport: "
                    + (basePort + i)
                    + "\ncluster:\n  node: " + id + "\n  members:\n" + members;
            return new NodeFiles(id, own, basePort + i, text);
        }).toList();
    }

    private static String quoted(Path path) {
        return "'" + path.toString().replace("'", "''") + "'";
    }

    Path config() {
        return directory.resolve("holdfast.yaml");
    }

    /** The arguments of {@code holdfast} that run this node. */
    public List<String> arguments() {
        return List.of("server", "--config", config().toString());
    }

    Path output() {
        return directory.resolve("output.log");
    }

    public String url() {
        return "http://127.0.0.1:" + api;
    }

    /**
     * Writes the configuration if it does not exist.
     *
     * @throws IOException if it cannot be written, or a different one exists: a group keeps its members
     */
    public void write() throws IOException {
        Files.createDirectories(directory);
        String present = Files.exists(config()) ? Files.readString(config()) : "";
        if (present.isEmpty()) {
            Files.writeString(config(), text);
        } else if (!present.equals(text)) {
            throw new IOException(
                    config() + " belongs to a cluster with different nodes or ports; use the original options or a different --data directory");
        }
    }
}
