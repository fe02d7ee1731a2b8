package io.holdfast.bench.process;

import io.holdfast.node.data.KnownStores;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** {@code holdfast server} as it is released, in its own JVM, on a port that stays the same after a restart. Used by one thread. */
public final class ServerJvm implements AutoCloseable {

    /** The main class of the launcher. */
    public static final String PACKAGED_MAIN = "io.holdfast.cli.Holdfast";

    private static final Duration START_LIMIT = Duration.ofMinutes(5);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    /**
     * Below the range that Linux uses for outgoing connections: inside this range, a client that connects to a closed port can get the same
     * port itself, and so connect to itself.
     */
    private static final int LOWEST_PORT = 14_000;
    private static final int BELOW_PORT = 17_000;
    private static final int PORT_ATTEMPTS = 200;

    private final Workplace workplace;
    private final Process process;
    private final Path output;
    private final int port;
    private final long startedNanos;
    private final long startedWallMillis;

    /**
     * The parameters of a server.
     *
     * @param mainClass supports {@code server --data DIR --port P --config FILE}
     * @param data      the data directory
     * @param config    lines of YAML; may be empty
     */
    public record Start(String mainClass, Path data, List<String> config, Map<String, String> environment) {

        public Start(String mainClass, Path data, List<String> config) {
            this(mainClass, data, config, Map.of());
        }
    }

    private ServerJvm(Workplace workplace, Start start, int port) throws IOException {
        this.workplace = workplace;
        this.port = port;
        this.output = workplace.newFile("server");
        List<String> arguments = new ArrayList<>(
                List.of("server", "--data", start.data.toString(), "--port", Integer.toString(port)));
        if (!start.config.isEmpty()) {
            Path config = output.resolveSibling(output.getFileName() + ".yaml");
            Files.write(config, start.config);
            arguments.addAll(List.of("--config", config.toString()));
        }
        ProcessBuilder builder = Launch.java(start.mainClass, arguments, output)
                .redirectOutput(Redirect.appendTo(output.toFile()))
                .redirectInput(Redirect.from(Path.of("/dev/null").toFile()));
        // First, so that the options of the user override them.
        builder.command().addAll(1, Launch.serverFlags());
        builder.environment().put(KnownStores.VARIABLE, workplace.path().toAbsolutePath().toString());
        builder.environment().putAll(start.environment);
        this.startedWallMillis = System.currentTimeMillis();
        this.startedNanos = System.nanoTime();
        this.process = Launch.start(builder, workplace);
    }

    /** Starts a server without waiting for it. */
    public static ServerJvm start(Workplace workplace, Start start) throws IOException {
        return start(workplace, start, freePort());
    }

    /** The same on a given port. */
    public static ServerJvm start(Workplace workplace, Start start, int port) throws IOException {
        return new ServerJvm(workplace, start, port);
    }

    public String url() {
        return "http://" + address().getAddress().getHostAddress() + ":" + port;
    }

    /** A port that no process uses now. */
    public static int freePort() throws IOException {
        for (int attempt = 0; attempt < PORT_ATTEMPTS; attempt++) {
            int candidate = ThreadLocalRandom.current().nextInt(LOWEST_PORT, BELOW_PORT);
            try (ServerSocket probe = new ServerSocket(candidate, 1, InetAddress.getLoopbackAddress())) {
                return probe.getLocalPort();
            } catch (IOException e) {
                // In use: try another one.
            }
        }
        throw new IOException("no free port found from " + LOWEST_PORT + " to " + BELOW_PORT);
    }

    /** Waits until the server has recovered and accepts requests. */
    public ServerJvm awaitListening() throws IOException {
        long giveUpAt = System.nanoTime() + START_LIMIT.toNanos();
        while (!printed().contains(" listening on ")) {
            requireAlive();
            if (System.nanoTime() - giveUpAt > 0) {
                throw new ChildFailed("the server did not start within " + START_LIMIT.toMinutes() + " minutes",
                        output);
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        return this;
    }

    /** Throws with the end of its output if the process has ended. */
    public void requireAlive() throws ChildFailed {
        if (!process.isAlive()) {
            throw new ChildFailed("the server exited unexpectedly with exit code " + process.exitValue(), output);
        }
    }

    public InetSocketAddress address() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    /** {@link System#nanoTime} just before the process was started. */
    public long startedNanos() {
        return startedNanos;
    }

    /** Wall time just before the process was started. */
    public long startedWallMillis() {
        return startedWallMillis;
    }

    /** Its whole output, including log lines. */
    public String printed() throws IOException {
        return new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
    }

    /** Processor time so far. */
    public long cpuNanos() throws ChildFailed {
        return Launch.cpuNanos(process, "the server", output);
    }

    public long pid() {
        return process.pid();
    }

    /** Kills the process with SIGKILL and waits for its end. */
    @Override
    public void close() {
        Launch.kill(process, workplace);
    }
}
