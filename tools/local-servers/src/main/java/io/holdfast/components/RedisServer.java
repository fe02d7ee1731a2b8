package io.holdfast.components;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A Redis server on a free port, with its data at a site. Thread-safe. */
public final class RedisServer {
    /**
     * The server's name in the package without a service: the program does what the name says under which it is
     * started.
     */
    private static final String SERVER = "redis-check-rdb";
    private static final String CLIENT = "redis-cli";
    private static final long ANSWER_SECONDS = 30;

    private final Path client;
    private final int port;
    private final Site site;
    private final List<String> options;
    private volatile @Nullable ChildProcess process;

    private RedisServer(Path client, int port, Site site, List<String> options) {
        this.client = client;
        this.port = port;
        this.site = site;
        this.options = options;
    }

    /** The programs that it needs. */
    public static List<String> programs() {
        return List.of(SERVER, CLIENT);
    }

    /**
     * Starts a server and waits until it answers. Nothing is stored on disk, unless an option says so.
     *
     * @param options more options of {@code redis-server}
     * @throws IOException if it does not answer; the message contains its output
     */
    public static RedisServer start(Site site, String... options)
            throws MissingProgramException, IOException, InterruptedException {
        RedisServer started = new RedisServer(Programs.required(CLIENT), FreePort.choose(), site, List.of(options));
        Files.createDirectories(site.directory().resolve("redis-data"));
        Files.createSymbolicLink(site.directory().resolve("redis-server"), Programs.required(SERVER));
        started.start();
        return started;
    }

    private void start() throws IOException, InterruptedException {
        Path directory = site.directory();
        List<String> command = new ArrayList<>(List.of(directory.resolve("redis-server").toString(), "--port",
                Integer.toString(port), "--bind", "127.0.0.1", "--dir", directory.resolve("redis-data").toString(),
                "--save", "", "--daemonize", "no"));
        if (options.contains("--sentinel")) {
            // Sentinel stores its state in a configuration file, which has to be the first argument.
            command.add(1, Files.writeString(directory.resolve("sentinel.conf"), "").toString());
        }
        command.addAll(options);
        ChildProcess started = ChildProcess.start(site, "redis", command);
        process = started;
        started.await(() -> command("PING"));
    }

    /** Ends the server with SIGKILL and starts it again on the same port. It has the data that its options have made it store. */
    public void restart() throws IOException, InterruptedException {
        ChildProcess running = process;
        if (running != null) {
            running.kill();
        }
        start();
    }

    public int port() {
        return port;
    }

    /**
     * Runs one command in a process of {@code redis-cli}, for example {@code HGETALL key} or {@code --eval file key , argument}.
     *
     * @return what it printed: values unchanged, one per line
     * @throws IOException if the server answers with an error, or not at all
     */
    public String command(String... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(client.toString(), "-p", Integer.toString(port), "-e"));
        command.addAll(List.of(words));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        Programs.useUnpackedLibraries(builder.environment());
        Process running = builder.start();
        running.getOutputStream().close();
        String said = new String(running.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        if (!running.waitFor(ANSWER_SECONDS, TimeUnit.SECONDS) || running.exitValue() != 0) {
            running.destroyForcibly();
            throw new IOException(String.join(" ", words) + ": " + said);
        }
        return said;
    }
}
