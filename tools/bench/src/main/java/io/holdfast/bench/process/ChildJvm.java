package io.holdfast.bench.process;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.components.ChildProcess;
import io.holdfast.components.JavaProgram;
import io.holdfast.components.WorkDirectory;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A part of a benchmark in its own JVM. It communicates through its standard streams: each request and each response is a line of JSON.
 * The child ends together with this process. Used by one thread.
 */
public final class ChildJvm implements AutoCloseable {

    static final ObjectMapper JSON = new ObjectMapper();

    private final ChildProcess child;
    /** An empty value means that no more responses will come. */
    private final LinkedBlockingQueue<Optional<JsonNode>> responses = new LinkedBlockingQueue<>();

    private ChildJvm(ChildProcess child) {
        this.child = child;
    }

    /**
     * @param program   uses a {@link ParentLink}
     * @param arguments the first one names the child in messages
     * @param progress  receives everything that the child prints, other than responses
     */
    public static ChildJvm start(WorkDirectory directory, JavaProgram program, List<String> arguments,
            Progress progress) throws IOException {
        ChildJvm jvm = new ChildJvm(program.start(directory.piped(), arguments.getFirst(), arguments));
        Thread.ofPlatform().daemon().name("bench-reader").start(() -> jvm.read(progress));
        return jvm;
    }

    private void read(Progress progress) {
        try (BufferedReader lines = child.process().inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.startsWith(ParentLink.RESPONSE)) {
                    responses.add(Optional.of(JSON.readTree(line.substring(ParentLink.RESPONSE.length()))));
                } else {
                    progress.say(line);
                }
            }
        } catch (IOException e) {
            // The child has ended; the end of its output explains why.
        }
        responses.add(Optional.empty());
    }

    /** Sends a request and waits for its response. */
    public <T> T ask(Object request, Duration timeout, Class<T> type) throws IOException, InterruptedException {
        try {
            OutputStream to = child.process().getOutputStream();
            to.write((JSON.writeValueAsString(request) + "\n").getBytes(StandardCharsets.UTF_8));
            to.flush();
        } catch (IOException e) {
            throw child.failure("no longer reads requests (" + e.getMessage() + ")");
        }
        return await(timeout, type);
    }

    /** Waits for a response. */
    public <T> T await(Duration timeout, Class<T> type) throws IOException, InterruptedException {
        Optional<JsonNode> response = responses.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
        if (response == null) {
            throw child.failure("did not respond within " + timeout.toSeconds() + " s");
        }
        if (response.isEmpty()) {
            responses.add(response);
            child.process().waitFor(1, TimeUnit.SECONDS);
            child.requireAlive();
            throw child.failure("closed its output");
        }
        return JSON.treeToValue(response.get(), type);
    }

    public ChildProcess process() {
        return child;
    }

    @Override
    public void close() {
        child.kill();
    }
}
