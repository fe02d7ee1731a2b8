package io.holdfast.components;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A process at a {@link Site}. Failures are reported with the end of its output. Thread-safe, but only one thread may restart it. */
public final class ChildProcess implements AutoCloseable {

    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    private static final long POLL_MILLIS = 50;
    private static final int TAIL_LINES = 30;

    /** Checks whether a process is ready. */
    @FunctionalInterface
    public interface Probe {

        /** Throws an {@link IOException} with the reason if it is not. */
        void check() throws IOException, InterruptedException;
    }

    /** @param logOffset the length of the log before this process started */
    private record Instance(Process process, long logOffset, long startedNanos) {}

    private final Site site;
    private final String name;
    private final ProcessBuilder builder;
    private volatile Instance current;

    private ChildProcess(Site site, String name, ProcessBuilder builder) throws IOException {
        this.site = site;
        this.name = name;
        this.builder = builder;
        this.current = launch();
    }

    /** @param name for messages and the log file, which keeps the output of earlier processes with that name */
    public static ChildProcess start(Site site, String name, ProcessBuilder builder) throws IOException {
        return new ChildProcess(site, name, builder);
    }

    /** Starts a third-party program, which may need the libraries that were unpacked with it. */
    static ChildProcess start(Site site, String name, List<String> command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command);
        if (command.stream().anyMatch(word -> word.startsWith("/") && Programs.isUnpacked(Path.of(word)))) {
            Programs.useUnpackedLibraries(builder.environment());
        }
        return start(site, name, builder);
    }

    private Instance launch() throws IOException {
        long logOffset = site.log(name).toFile().length();
        long startedNanos = System.nanoTime();
        return new Instance(site.start(name, builder), logOffset, startedNanos);
    }

    /** The process that was started last. */
    public Process process() {
        return current.process;
    }

    /** {@link System#nanoTime} just before the last start. */
    public long startedNanos() {
        return current.startedNanos;
    }

    public long pid() {
        return process().pid();
    }

    /** Kills the process if it is still running, and starts the same command again. */
    public void restart() throws IOException {
        kill();
        current = launch();
    }

    /** The output since the last start. */
    public String output() throws IOException {
        try (InputStream log = Files.newInputStream(site.log(name))) {
            log.skipNBytes(current.logOffset);
            return new String(log.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Waits until the probe succeeds. Fails if the process ends first, or after two minutes. */
    public void await(Probe probe) throws IOException, InterruptedException {
        long giveUpAtNanos = System.nanoTime() + START_TIMEOUT.toNanos();
        while (true) {
            try {
                probe.check();
                return;
            } catch (IOException e) {
                requireAlive();
                if (System.nanoTime() - giveUpAtNanos >= 0) {
                    throw failure("is not ready after " + START_TIMEOUT.toSeconds() + " s: " + e.getMessage());
                }
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** Waits until the process has printed the text. */
    public void awaitOutput(String text) throws IOException, InterruptedException {
        await(() -> {
            if (!output().contains(text)) {
                throw new IOException("it has not printed '" + text.strip() + "'");
            }
        });
    }

    /** Waits for the end of the process, and fails unless its exit code is 0. */
    void awaitSuccess() throws IOException, InterruptedException {
        if (process().waitFor() != 0) {
            throw failure("exited with code " + process().exitValue());
        }
    }

    public void requireAlive() throws IOException {
        if (!process().isAlive()) {
            throw failure("exited unexpectedly with exit code " + process().exitValue());
        }
    }

    /** CPU time so far. */
    public long cpuNanos() throws IOException {
        return process().info().totalCpuDuration().orElseThrow(() -> failure("is no longer running")).toNanos();
    }

    /** Returns an exception with the name of the process, the problem and the end of the output. */
    public IOException failure(String problem) {
        try {
            List<String> lines = output().lines().toList();
            return new IOException(name + " " + problem + ". Its last output:\n  "
                    + String.join("\n  ", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size())));
        } catch (IOException e) {
            return new IOException(name + " " + problem + ", and its output cannot be read: " + e.getMessage(), e);
        }
    }

    /** Sends SIGTERM, and kills the process if it is still running after the timeout. */
    public void stop(Duration timeout) throws InterruptedException {
        process().destroy();
        if (!process().waitFor(timeout)) {
            kill();
        }
    }

    /** Sends SIGKILL and waits for the end of the process. */
    public void kill() {
        process().destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        kill();
    }
}
