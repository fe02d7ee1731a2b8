package io.holdfast.tests.move.platform;

import io.holdfast.components.Site;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.Place;
import io.holdfast.tests.process.ServerProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Named processes that can be restarted with the same command. Each writes to {@code NAME.log}. Not thread-safe. */
final class Processes implements Site, AutoCloseable {

    private static final Duration LIMIT = Duration.ofSeconds(150);
    private static final int TAIL_CHARS = 3_000;

    private record Launch(ProcessBuilder command, Process process, long logOffset) {}

    private final Path directory;
    private final Map<String, Launch> launches = new HashMap<>();

    Processes(Path directory) {
        this.directory = directory;
    }

    @Override
    public Path directory() {
        return directory;
    }

    @Override
    public Process start(String name, ProcessBuilder command) throws IOException {
        long logOffset = log(name).toFile().length();
        Process process = command.directory(directory.toFile()).redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log(name).toFile())).start();
        ServerProcess.neverOutlives(process);
        launches.put(name, new Launch(command, process, logOffset));
        return process;
    }

    void start(String name, Place place, List<String> command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(Stream.concat(place.prefix().stream(), command.stream()).toList());
        builder.environment().putAll(place.environment());
        start(name, builder);
    }

    void startAgain(String name) throws IOException {
        start(name, launch(name).command());
    }

    /** Sends SIGKILL and waits for the exit. */
    void kill(String name) throws Exception {
        running(name).destroyForcibly().waitFor();
    }

    /** Sends SIGTERM and waits for the exit. */
    void stop(String name) throws Exception {
        running(name).destroy();
        awaitExit(name);
    }

    void signal(String name, String signal) throws Exception {
        ServerProcess.signal(running(name), signal);
    }

    int awaitExit(String name) throws Exception {
        Process process = launch(name).process();
        if (!process.waitFor(LIMIT)) {
            throw new AssertionError(name + " did not exit within " + LIMIT + ":\n" + tail(name));
        }
        return process.exitValue();
    }

    /** Fails as soon as the process exits. */
    void await(String name, String what, Eventually.Condition condition) throws Exception {
        Eventually.holds(name + " " + what, LIMIT, () -> {
            running(name);
            return condition.holds();
        });
    }

    void awaitPort(String name, String host, int port) throws Exception {
        await(name, "listens on port " + port, () -> {
            try (Socket socket = new Socket(host, port)) {
                return socket.isConnected();
            } catch (ConnectException e) {
                return false;
            }
        });
    }

    /** The output since its last start. */
    String output(String name) throws IOException {
        try (InputStream log = Files.newInputStream(log(name))) {
            log.skipNBytes(launch(name).logOffset());
            return new String(log.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private String tail(String name) throws IOException {
        String output = output(name);
        return output.substring(Math.max(0, output.length() - TAIL_CHARS));
    }

    private Launch launch(String name) {
        return Objects.requireNonNull(launches.get(name), name);
    }

    private Process running(String name) throws IOException {
        Process process = launch(name).process();
        if (!process.isAlive()) {
            throw new AssertionError(name + " exited by itself with " + process.exitValue() + ":\n" + tail(name));
        }
        return process;
    }

    @Override
    public void close() {
        launches.values().forEach(launch -> launch.process().destroyForcibly().onExit().join());
    }
}
