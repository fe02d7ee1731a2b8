package io.holdfast.components;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Stream;

/** {@code holdfast server} in its own JVM. It keeps its port and its data when its process restarts. */
public record HoldfastServer(ChildProcess process, int port) implements AutoCloseable {

    /** The main class of the {@code holdfast} command. */
    public static final String MAIN_CLASS = "io.holdfast.cli.Holdfast";

    /**
     * How to run a server.
     *
     * @param config    lines of YAML
     * @param arguments further options of {@code holdfast server}
     */
    public record Options(JavaProgram program, List<String> config, List<String> arguments) {}

    /** The data directory of the server with this name. */
    public static Path dataDirectory(Site site, String name) {
        return site.directory().resolve(name + "-data");
    }

    /** Starts a server without waiting for it. */
    public static HoldfastServer start(Site site, String name, Options options) throws IOException {
        return start(site, name, options, FreePort.choose(), List.of());
    }

    /** Starts the nodes {@code NAME-1} to {@code NAME-size} of a new cluster without waiting for them. */
    public static List<HoldfastServer> startCluster(Site site, String name, Options options, int size)
            throws IOException {
        List<Integer> ports = new ArrayList<>();
        StringJoiner members = new StringJoiner("\n");
        for (int node = 1; node <= size; node++) {
            ports.add(FreePort.choose());
            members.add("    - n" + node + " 127.0.0.1:" + FreePort.choose() + " http://127.0.0.1:" + ports.getLast());
        }
        List<HoldfastServer> nodes = new ArrayList<>();
        for (int node = 1; node <= size; node++) {
            nodes.add(start(site, name + "-" + node, options, ports.get(node - 1),
                    List.of("cluster:", "  node: n" + node, "  members:", members.toString())));
        }
        return nodes;
    }

    private static HoldfastServer start(Site site, String name, Options options, int port, List<String> cluster)
            throws IOException {
        List<String> arguments = new ArrayList<>(
                List.of("server", "--data", dataDirectory(site, name).toString(), "--port", Integer.toString(port)));
        List<String> config = Stream.concat(cluster.stream(), options.config.stream()).toList();
        if (!config.isEmpty()) {
            arguments.add("--config=" + Files.write(site.directory().resolve(name + ".yaml"), config));
        }
        arguments.addAll(options.arguments);
        return new HoldfastServer(options.program.start(site, name, arguments), port);
    }

    /** Waits until the server has recovered and accepts requests. */
    public HoldfastServer awaitListening() throws IOException, InterruptedException {
        process.awaitOutput(" listening on ");
        return this;
    }

    public URI url() {
        return URI.create("http://127.0.0.1:" + port);
    }

    public InetSocketAddress address() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    /** Kills the server. */
    @Override
    public void close() {
        process.kill();
    }
}
