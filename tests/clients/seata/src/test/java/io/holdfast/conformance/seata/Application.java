package io.holdfast.conformance.seata;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A child process with an unmodified Seata client. Its methods throw {@link ClientException}. Thread-safe. */
final class Application implements AutoCloseable {

    static final String WITH_AGENT = "-javaagent:" + Workspace.AGENT;

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int TRANSACTION_TIMEOUT_MILLIS = 300_000;
    /** A client repeats a commit five times, and waits 30 seconds for each. */
    private static final int COMMAND_TIMEOUT_SECONDS = 300;

    private final Process process;
    private final Path log;
    private final AtomicInteger ids = new AtomicInteger();
    private final Map<Integer, CompletableFuture<JsonNode>> pending = new ConcurrentHashMap<>();

    /** @param properties system properties as {@code NAME=VALUE}, of Seata or of the driver's {@code Wiring}, or JVM options */
    Application(ClientVersion version, String name, Dialect dialect, List<? extends Endpoint> servers,
            String... properties)
            throws Exception {
        this(name, servers, javaDriver(version, name, dialect, servers, properties));
    }

    /** Starts a driver once the servers are ready. */
    Application(String name, List<? extends Endpoint> servers, ProcessBuilder driver) throws IOException {
        log = Workspace.newLog(name);
        servers.forEach(Endpoint::awaitReady);
        process = Workspace.start(driver.redirectError(log.toFile()));
        Thread.ofPlatform().daemon().start(this::readOutcomes);
        try {
            call("ready");
        } catch (RuntimeException e) {
            kill();
            throw e;
        }
    }

    private static ProcessBuilder javaDriver(ClientVersion version, String name, Dialect dialect,
            List<? extends Endpoint> servers, String... properties) throws Exception {
        List<String> arguments = new ArrayList<>(List.of("--add-opens=java.base/java.lang=ALL-UNNAMED",
                "-Dnet.bytebuddy.experimental=true", "-Dorg.slf4j.simpleLogger.showDateTime=true",
                "-Dservice.default.grouplist="
                        + servers.stream().map(Endpoint::address).collect(Collectors.joining(";")),
                "-Ddriver.application=" + name, "-Ddriver.url=" + dialect.driverUrl()));
        arguments.addAll(List.of("-cp", classPath(version, dialect.driverLibraries())));
        Stream.of(properties).forEach(property -> arguments.add(property.startsWith("-") ? property : "-D" + property));
        arguments.add("driver.Driver");
        return Workspace.java(arguments);
    }

    private static String classPath(ClientVersion version, Stream<Path> first) throws Exception {
        return Stream.concat(first.map(Path::toString), Stream.of(version.classPath(), Workspace.DRIVER.toString()))
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** The option that adds MariaDB's own driver to the selected client, for a {@code driver.url} with {@code jdbc:mariadb:}. */
    static String withMariaDbDriver() throws Exception {
        return "--class-path="
                + classPath(ClientVersion.SELECTED, Stream.of(Libraries.jarOf(org.mariadb.jdbc.Driver.class)));
    }

    String begin() {
        return begin(TRANSACTION_TIMEOUT_MILLIS);
    }

    String begin(int timeoutMillis) {
        return call("begin", timeoutMillis);
    }

    /** Begins a transaction, runs the steps in it, and leaves it undecided. */
    String begin(Step... steps) {
        return join(begin(), steps);
    }

    /** Runs the steps as a service that has received the xid, and returns it. */
    String join(String xid, Step... steps) {
        return call("join", xid, Step.encode(steps));
    }

    /** Runs the steps under {@code @GlobalTransactional}, and returns the xid. */
    String transactional(Step... steps) {
        return call("transactional", Step.encode(steps));
    }

    /** Returns the name of the status, as do {@link #rollback} and {@link #status}. */
    String commit(String xid) {
        return call("commit", xid);
    }

    String rollback(String xid) {
        return call("rollback", xid);
    }

    String status(String xid) {
        return call("status", xid);
    }

    /** Calls a static method {@code CLASS.METHOD(ApplicationContext, String...)} of the driver, within the xid unless that is empty. */
    String scenario(String xid, String method, String... arguments) {
        return call("scenario", xid, method, arguments);
    }

    /** Reads with {@code SELECT ... FOR UPDATE} under {@code @GlobalLock}. */
    int lockedBalance(Account account) {
        return Integer.parseInt(call("lockedRead", account.database().name(), account.select() + " for update"));
    }

    /** Returns the xid. */
    String runStateMachine(String name, Order order) {
        return call("stateMachine", name, order.id());
    }

    /** Lets each writer repeat {@link #transactional} for a time. */
    Measurement measure(int writers, int seconds, Step... steps) throws IOException {
        return JSON.readValue(call("measure", writers, seconds, Step.encode(steps)), Measurement.class);
    }

    private String call(Object... command) {
        int id = ids.incrementAndGet();
        CompletableFuture<JsonNode> future = new CompletableFuture<>();
        pending.put(id, future);
        try {
            synchronized (this) {
                process.getOutputStream().write((JSON.writeValueAsString(Map.of("id", id, "command", command)) + "\n")
                        .getBytes(StandardCharsets.UTF_8));
                process.getOutputStream().flush();
            }
        } catch (IOException e) {
            throw new ClientException("the process has ended; see " + log);
        }
        JsonNode outcome = future.orTimeout(COMMAND_TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
        if (outcome.has("error")) {
            throw new ClientException(outcome.path("error").asText());
        }
        return outcome.path("result").asText();
    }

    private void readOutcomes() {
        String end = "the process has ended; see " + log;
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                JsonNode outcome = JSON.readTree(line);
                Objects.requireNonNull(pending.remove(outcome.path("id").asInt())).complete(outcome);
            }
        } catch (IOException e) {
            end += "; " + e;
        }
        JsonNode failure = JSON.createObjectNode().put("error", end);
        pending.values().forEach(future -> future.complete(failure));
    }

    String output() throws IOException {
        return Files.readString(log);
    }

    void kill() {
        process.destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        kill();
    }
}
