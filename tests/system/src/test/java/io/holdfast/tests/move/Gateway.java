package io.holdfast.tests.move;

import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.ServerProcess;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A process of examples/move, and a client that sends it one order after the other. */
final class Gateway implements AutoCloseable {

    private final Orders orders;
    private final List<String> command;
    private final Map<String, String> environment;
    private final Path errors;
    private final Thread client;
    private volatile Process process;
    private volatile boolean isOpen = true;

    /** @param arguments of the program */
    Gateway(Orders orders, Path directory, Map<String, String> environment, List<String> arguments)
            throws IOException {
        this.orders = orders;
        this.environment = environment;
        errors = directory.resolve("gateways.txt");
        command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", ServerProcess.classPathWithTools(),
                Path.of(System.getProperty("holdfast.root"), "examples/move/Orders.java").toString()));
        command.addAll(arguments);
        process = start();
        client = Thread.ofPlatform().start(this::order);
    }

    private Process start() throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.appendTo(errors.toFile()));
        builder.environment().putAll(environment);
        Process started = builder.start();
        ServerProcess.neverOutlives(started);
        return started;
    }

    /** What has no answer when the process dies is sent again, by any client. */
    private void order() {
        while (isOpen) {
            Process present = process;
            try (BufferedWriter to = present.outputWriter(StandardCharsets.UTF_8);
                    BufferedReader from = present.inputReader(StandardCharsets.UTF_8)) {
                while (isOpen) {
                    String id = orders.next();
                    if (id == null) {
                        Eventually.pass(10);
                        continue;
                    }
                    long sent = System.nanoTime();
                    String line = null;
                    try {
                        to.write(id + " u" + id + " tea\n");
                        to.flush();
                        line = from.readLine();
                    } finally {
                        orders.heard(id, sent, line == null ? null : line.substring(line.indexOf(' ') + 1));
                    }
                    if (line == null) {
                        break;
                    }
                    Eventually.pass(orders.pauseMillis());
                }
            } catch (IOException e) {
                // It is dead.
            }
            while (isOpen && process.equals(present)) {
                Eventually.pass(10);
            }
        }
    }

    void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    void startAgain() throws IOException {
        process = start();
    }

    void pause() throws Exception {
        ServerProcess.signal(process, "STOP");
    }

    void goOn() throws Exception {
        ServerProcess.signal(process, "CONT");
    }

    /** Its last order gets its answer first. */
    @Override
    public void close() throws InterruptedException {
        isOpen = false;
        client.join(30_000);
        process.destroyForcibly().waitFor();
    }

    /** What clients order, and what they hear. */
    interface Orders {
        /** Null for none now. */
        @Nullable
        String next();

        /** @param answer null if the process has died */
        void heard(String id, long sentNanos, @Nullable String answer);

        long pauseMillis();
    }
}
