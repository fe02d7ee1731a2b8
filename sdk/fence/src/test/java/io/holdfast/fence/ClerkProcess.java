package io.holdfast.fence;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/** A {@link Clerk} in a process that can be killed. Thread-safe. */
final class ClerkProcess implements AutoCloseable {
    /** What the caller of a process that dies gets. */
    static final String NO_ANSWER = "";

    private final Process process;
    private final Writer calls;
    private final AtomicLong numbers = new AtomicLong();
    private final Map<String, CompletableFuture<String>> unanswered = new ConcurrentHashMap<>();
    private volatile boolean isOver;

    ClerkProcess(Variant variant) throws IOException {
        process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx128m",
                "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp",
                System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                Clerk.class.getName(), variant.url(), Integer.toString(variant.isolation()))
                .redirectError(ProcessBuilder.Redirect.INHERIT).start();
        calls = process.outputWriter(StandardCharsets.UTF_8);
        Thread reader = new Thread(this::read, "answers-of-" + process.pid());
        reader.setDaemon(true);
        reader.start();
    }

    private void read() {
        try (BufferedReader answers = new BufferedReader(
                new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            for (String line = answers.readLine(); line != null; line = answers.readLine()) {
                int space = line.indexOf(' ');
                // The last line of a process that was killed may be incomplete.
                CompletableFuture<String> answer = space < 0 ? null : unanswered.remove(line.substring(0, space));
                if (answer != null) {
                    answer.complete(line.substring(space + 1));
                }
            }
        } catch (IOException e) {
            // It was killed.
        }
        isOver = true;
        unanswered.values().forEach(answer -> answer.complete(NO_ANSWER));
    }

    /** Delivers a call. */
    Future<String> send(Clerk.Call call) {
        String number = Long.toString(numbers.incrementAndGet());
        CompletableFuture<String> answer = new CompletableFuture<>();
        unanswered.put(number, answer);
        try {
            synchronized (calls) {
                calls.write(number + " " + call + "\n");
                calls.flush();
            }
        } catch (IOException e) {
            answer.complete(NO_ANSWER);
        }
        if (isOver) {
            answer.complete(NO_ANSWER);
        }
        return answer;
    }

    /** Ends it with SIGKILL. */
    @Override
    public void close() {
        process.destroyForcibly();
    }
}
