package io.holdfast.tests.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.admin.health.CheckResult;
import io.holdfast.admin.health.Finding;
import io.holdfast.admin.health.HealthReport;
import io.holdfast.admin.health.Risk;
import io.holdfast.admission.identity.SettingsCredentials;
import io.holdfast.components.FreePort;
import io.holdfast.tests.process.ApiWire;
import io.holdfast.tests.process.Cli;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.Place;
import io.holdfast.tests.process.ServerProcess;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** An operator of one server, who reads its health report and pastes the suggested commands into a shell. */
final class Doctor implements AutoCloseable {

    private static final Duration LIMIT = Duration.ofMinutes(5);

    private final Path directory;
    private final ServerProcess server;
    private final ApiWire api;
    private final Cli cli;

    /** Takes ownership of the server. */
    Doctor(Path directory, ServerProcess server) throws Exception {
        this.directory = directory;
        this.server = server;
        this.api = new ApiWire(server.url());
        this.cli = new Cli(directory);
        try {
            server.awaitListening();
        } catch (Exception | AssertionError e) {
            close();
            throw e;
        }
    }

    static Doctor start(Path directory, Place place, String settings) throws Exception {
        Path config = Files.writeString(directory.resolve("holdfast.yaml"), configuration(directory, settings));
        return new Doctor(directory, ServerProcess.start(place, directory.resolve("data"), FreePort.choose(),
                "--config", config.toString()));
    }

    /** Writes settings with the tokens shop, viewer and operator, followed by {@code more}. */
    static String configuration(Path directory, String more) throws IOException {
        Path file = Files.writeString(directory.resolve("settings.yaml"),
                "# A comment.\ntokens:\n" + entry("shop", "service")
                        + entry("viewer", "viewer") + entry("operator", "operator") + more + "version: 1\n");
        return "token: " + token("root") + "\nsettings: " + file + "\n";
    }

    static String entry(String name, String role) {
        return "  %s: {role: %s, sha256: \"%s\"}\n".formatted(name, role, SettingsCredentials.sha256(token(name)));
    }

    static String token(String name) {
        return "hf_" + SettingsCredentials.sha256(name);
    }

    String url() {
        return server.url();
    }

    JsonNode get(String token, String path) throws Exception {
        return api.send(api.request(path).header("Authorization", "Bearer " + token(token))).json();
    }

    int post(String token, String path, String body, String... headers) throws Exception {
        HttpRequest.Builder request = api.request(path).header("Authorization", "Bearer " + token(token))
                .POST(HttpRequest.BodyPublishers.ofString(body));
        return api.send(headers.length == 0 ? request : request.headers(headers)).status();
    }

    /** Runs {@code holdfast doctor}. */
    Cli.Outcome run(String token, String... options) throws Exception {
        Path file = Files.writeString(directory.resolve(token + "'s token"), token(token));
        return cli.run(Stream
                .concat(Stream.of("doctor", "--server", url(), "--token-file", file.toString()), Stream.of(options))
                .toArray(String[]::new));
    }

    /** Uses thresholds of one second. */
    CheckResult check(Risk risk) throws Exception {
        return select(get("viewer", "health-report?unusedSeconds=1&rejectingSeconds=1"), risk);
    }

    CheckResult printed(Risk risk, String... options) throws Exception {
        Cli.Outcome outcome = run("root",
                Stream.concat(Stream.of("--json", "--unused-for=1s", "--rejecting-for=1s"), Stream.of(options))
                        .toArray(String[]::new));
        assertThat(outcome.out()).as(outcome.err()).startsWith("{");
        return select(new ObjectMapper().readTree(outcome.out()), risk);
    }

    private static CheckResult select(JsonNode report, Risk risk) {
        return HealthReport.fromJson(report, Instant.EPOCH).checks().stream()
                .filter(check -> check.id().equals(risk.id()))
                .findAny().orElseThrow();
    }

    Finding awaitFound(Risk risk, String text) throws Exception {
        return find(await(risk, check -> find(check, text).isPresent()), text).orElseThrow();
    }

    void awaitGone(Risk risk, String text) throws Exception {
        await(risk, check -> check.status() != CheckResult.Status.INCOMPLETE && find(check, text).isEmpty());
    }

    void awaitClean(Risk risk) throws Exception {
        await(risk, check -> check.status() == CheckResult.Status.CLEAN);
    }

    private CheckResult await(Risk risk, Predicate<CheckResult> condition) throws Exception {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        CheckResult check = check(risk);
        while (!condition.test(check)) {
            assertThat(deadline - System.nanoTime()).as("time left for a change of %s", check).isPositive();
            Eventually.pass(500);
            check = check(risk);
        }
        return check;
    }

    private static Optional<Finding> find(CheckResult check, String text) {
        return check.findings().stream().filter(one -> (one.subject() + ": " + one.message()).contains(text))
                .findFirst();
    }

    /** Returns a finding as the command line prints it. */
    Finding awaitPrinted(Risk risk, String text) throws Exception {
        awaitFound(risk, text);
        return find(printed(risk), text).orElseThrow();
    }

    /** Waits for a finding, runs its command, and waits until it is gone. */
    void fix(Risk risk, String text) throws Exception {
        paste(awaitPrinted(risk, text), Map.of());
        awaitGone(risk, text);
    }

    void paste(Finding finding, Map<String, String> variables) throws Exception {
        Cli.Outcome outcome = attempt(finding, variables, "yes");
        assertThat(outcome.exitCode()).as("%s%n%s", finding, outcome.out()).isZero();
    }

    /** {@code SETTINGS_FILE} defaults to the server's own file. */
    Cli.Outcome attempt(Finding finding, Map<String, String> variables, String answer) throws Exception {
        Map<String, String> all = new HashMap<>(variables);
        all.putIfAbsent("SETTINGS_FILE", directory.resolve("settings.yaml").toString());
        return new Terminal(directory).run(Objects.requireNonNull(finding.command(), finding::toString).text(), all,
                answer);
    }

    boolean accepts(String secret) throws Exception {
        return api.send(api.request("transactions/absent").header("Authorization", "Bearer " + secret)).status() == 404;
    }

    @Override
    public void close() {
        api.close();
        server.close();
    }
}
