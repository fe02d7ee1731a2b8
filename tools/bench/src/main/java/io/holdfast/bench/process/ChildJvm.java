package io.holdfast.bench.process;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A part of a benchmark in its own JVM. It communicates through its standard streams: each request is a line, each answer is JSON. The
 * child ends together with this process. Used by one thread.
 */
public final class ChildJvm implements AutoCloseable {

    static final ObjectMapper JSON = new ObjectMapper();

    private final String name;
    private final Workplace workplace;
    private final Process process;
    private final Path output;
    /** An empty value means that no more answers will come. */
    private final LinkedBlockingQueue<Optional<JsonNode>> answers = new LinkedBlockingQueue<>();

    private ChildJvm(String name, Workplace workplace, Process process, Path output) {
        this.name = name;
        this.workplace = workplace;
        this.process = process;
        this.output = output;
    }

    /**
     * Starts a child.
     *
     * @param mainClass uses a {@link ParentLink}
     * @param progress  receives the progress messages of the child
     */
    public static ChildJvm start(Workplace workplace, String mainClass, List<String> arguments, Progress progress)
            throws IOException {
        return start(workplace, Launch.flags(), mainClass, arguments, progress);
    }

    /** Starts a child that represents a user's application, with Java's default tuning. */
    public static ChildJvm startApplication(Workplace workplace, String mainClass, List<String> arguments,
            Progress progress)
            throws IOException {
        return start(workplace, Launch.applicationFlags(), mainClass, arguments, progress);
    }

    private static ChildJvm start(Workplace workplace, List<String> flags, String mainClass, List<String> arguments,
            Progress progress) throws IOException {
        String name = arguments.isEmpty() ? mainClass : arguments.getFirst();
        Path output = workplace.newFile(name);
        Process process = Launch.start(Launch.java(flags, mainClass, arguments, output), workplace);
        ChildJvm child = new ChildJvm(name, workplace, process, output);
        Thread.ofPlatform().daemon().name("bench-hears-" + name).start(() -> child.hear(progress));
        return child;
    }

    private void hear(Progress progress) {
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.startsWith(ParentLink.SAID)) {
                    progress.say(line.substring(ParentLink.SAID.length()));
                } else if (line.startsWith(ParentLink.ANSWERED)) {
                    answers.add(Optional.of(JSON.readTree(line.substring(ParentLink.ANSWERED.length()))));
                } else {
                    Files.writeString(output, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
                }
            }
        } catch (IOException | UncheckedIOException e) {
            // The child has ended; the end of its output explains why.
        }
        answers.add(Optional.empty());
    }

    /** Sends a request and waits for its answer. */
    public JsonNode ask(List<String> request, Duration atMost) throws IOException, InterruptedException {
        send(request);
        return await(atMost);
    }

    /** The same, with an answer of a type. */
    public <T> T ask(List<String> request, Duration atMost, Class<T> type) throws IOException, InterruptedException {
        return JSON.treeToValue(ask(request, atMost), type);
    }

    /** Waits for an answer of a type. */
    public <T> T answer(Duration atMost, Class<T> type) throws IOException, InterruptedException {
        return JSON.treeToValue(await(atMost), type);
    }

    private void send(List<String> request) throws IOException {
        try {
            OutputStream to = process.getOutputStream();
            to.write((JSON.writeValueAsString(request) + "\n").getBytes(StandardCharsets.UTF_8));
            to.flush();
        } catch (IOException e) {
            throw new ChildFailed(name + " no longer reads requests (" + e.getMessage() + ")", output);
        }
    }

    /** Waits for an answer. */
    public JsonNode await(Duration atMost) throws IOException, InterruptedException {
        Optional<JsonNode> answer = answers.poll(atMost.toMillis(), TimeUnit.MILLISECONDS);
        if (answer == null) {
            throw new ChildFailed(name + " did not respond within " + atMost.toSeconds() + " s", output);
        }
        if (answer.isEmpty()) {
            answers.add(answer);
            process.waitFor(1, TimeUnit.SECONDS);
            throw new ChildFailed(name + " exited unexpectedly" + (process.isAlive()
                    ? ""
                    : " with exit code "
                            + process.exitValue()),
                    output);
        }
        return answer.get();
    }

    /** Processor time so far. */
    public long cpuNanos() throws ChildFailed {
        return Launch.cpuNanos(process, name, output);
    }

    public long pid() {
        return process.pid();
    }

    /** Kills the process with SIGKILL and waits for its end. */
    @Override
    public void close() {
        Launch.kill(process, workplace);
    }

    static List<String> parse(String request) throws IOException {
        return new ArrayList<>(JSON.readValue(request, new TypeReference<List<String>>() {
        }));
    }
}
