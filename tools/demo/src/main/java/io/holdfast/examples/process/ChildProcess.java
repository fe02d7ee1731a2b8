package io.holdfast.examples.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** A process of the run. Its output goes to a file. Thread-safe. */
public final class ChildProcess {
    private static final String LISTENING = "listening ";
    private static final int TAIL_LINES = 30;
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final String name;
    private final Process process;
    private final Path log;
    private final long logBegin;

    private ChildProcess(String name, Process process, Path log, long logBegin) {
        this.name = name;
        this.process = process;
        this.log = log;
        this.logBegin = logBegin;
    }

    /**
     * Starts the process as a part of the run. The output of an earlier process with the same name is kept.
     *
     * @param name    for messages and the log file
     * @param builder its command and environment
     */
    public static ChildProcess start(String name, ProcessBuilder builder, WorkDirectory directory) throws IOException {
        Path log = directory.log(name);
        long logBegin = Files.exists(log) ? Files.size(log) : 0;
        return new ChildProcess(name, directory.start(name, builder), log, logBegin);
    }

    /** Waits until the process has printed {@code listening PORT} and returns the port. */
    public int awaitListening(Duration atMost) throws IOException {
        await(() -> readPort().isPresent(), atMost);
        return readPort().orElseThrow();
    }

    /** Waits until the process has printed {@code listening PORT} for this port: a process can have several. */
    public void awaitListening(int port, Duration atMost) throws IOException {
        await(() -> ownOutput().anyMatch((LISTENING + port)::equals), atMost);
    }

    private void await(Condition condition, Duration atMost) throws IOException {
        long giveUpAt = System.nanoTime() + atMost.toNanos();
        while (!condition.holds()) {
            requireAlive();
            if (System.nanoTime() >= giveUpAt) {
                throw new IOException(name + " did not start in " + atMost.toSeconds() + " s" + logTail());
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    /** A condition on the output of the process. */
    private interface Condition {
        boolean holds() throws IOException;
    }

    /** Throws with the end of its output if the process has ended. */
    public void requireAlive() throws IOException {
        if (!process.isAlive()) {
            throw new IOException(name + " exited unexpectedly with exit code " + process.exitValue() + logTail());
        }
    }

    /** Kills the process with SIGKILL and waits for its end. */
    public void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    /** Sends SIGTERM, and kills the process if it is still running after the timeout. */
    public void stop(Duration timeout) throws InterruptedException {
        process.destroy();
        if (!process.waitFor(timeout)) {
            kill();
        }
    }

    private OptionalInt readPort() throws IOException {
        return ownOutput().filter(line -> line.startsWith(LISTENING))
                .mapToInt(line -> Integer.parseInt(line.substring(LISTENING.length()).trim())).findFirst();
    }

    /** The output of this process, without that of an earlier one with the same name; the last line only if it is complete. */
    private Stream<String> ownOutput() throws IOException {
        byte[] all = Files.readAllBytes(log);
        int from = (int) Math.min(logBegin, all.length);
        String own = new String(all, from, all.length - from, StandardCharsets.UTF_8);
        return own.substring(0, own.lastIndexOf('\n') + 1).lines();
    }

    private String logTail() {
        try {
            List<String> lines = Files.readAllLines(log, StandardCharsets.UTF_8);
            return ". Its last output:\n  "
                    + String.join("\n  ", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size()));
        } catch (IOException e) {
            return ", and its output cannot be read: " + e.getMessage();
        }
    }
}
