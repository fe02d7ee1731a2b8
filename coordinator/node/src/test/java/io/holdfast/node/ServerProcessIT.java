package io.holdfast.node;

import static io.holdfast.testkit.Conditions.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.node.testing.FakeServerMain;
import io.holdfast.protocol.Answers;
import io.holdfast.runtime.process.Version;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class ServerProcessIT {

    private static final String OLD = "correct-horse-battery";
    private static final String NEW = "staple-battery-horse";
    /** Of Linux. */
    private static final int O_NONBLOCK = 0x800;

    @TempDir
    Path directory;

    @Test
    void aServerSaysWhereItListensLogsJsonAndStopsOnSigterm() throws Exception {
        Path log = directory.resolve("stderr");
        Path token = Files.writeString(directory.resolve("token"), OLD + "\n");
        Process process = start("--token-file", token.toString());
        try (BufferedReader out = process.inputReader(StandardCharsets.UTF_8)) {
            String line = out.readLine();
            assertThat(line).startsWith("holdfast " + Version.CURRENT + " listening on http://127.0.0.1:")
                    .endsWith(" data=" + directory.resolve("data"));
            String url = line.replaceAll(".* listening on (\\S+) .*", "$1");
            assertThat(get(url + "/health/ready?token=not-logged", NEW)).isEqualTo(200);

            assertThat(get(url + "/api/ping", OLD)).isEqualTo(200);
            assertThat(get(url + "/api/ping", NEW)).isEqualTo(401);
            Files.writeString(token, OLD + "\n" + NEW + "\n");
            hangUp(process);
            eventually(() -> get(url + "/api/ping", NEW) == 200);
            Files.writeString(token, "short");
            hangUp(process);
            eventually(() -> said(log).contains("keeping the previous configuration"));
            assertThat(get(url + "/api/ping", OLD)).isEqualTo(200);

            process.destroy();

            assertThat(process.waitFor(20, TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).isZero();
        } finally {
            process.destroyForcibly();
        }
        List<String> lines = Files.readAllLines(directory.resolve("stderr"));
        assertThat(lines).allSatisfy(line -> assertThat(Answers.JSON.readTree(line).isObject()).isTrue())
                .noneMatch(line -> line.contains("not-logged"))
                .anyMatch(line -> line.contains("stopping: new requests are rejected"));
        JsonNode started = Answers.JSON.readTree(
                lines.stream().filter(line -> line.contains("engine started")).findFirst().orElseThrow());
        assertThat(started.path("level").asText()).isEqualTo("INFO");
        assertThat(started.path("gid").asText()).isEqualTo("g\"1");
    }

    /** A dump of the threads takes more than half of a pipe, and the virtual machine writes it while everything stands still. */
    @Test
    @Tag("extended")
    void aServerServesAndStopsAlthoughNobodyReadsItsOutput() throws Exception {
        Process process = start();
        try (BufferedReader out = process.inputReader(StandardCharsets.UTF_8)) {
            String url = out.readLine().replaceAll(".* listening on (\\S+) .*", "$1");
            eventually(() -> refusesWhatDoesNotFit(process));
            for (int i = 0; i < 8; i++) {
                assertThat(new ProcessBuilder("kill", "-QUIT", Long.toString(process.pid())).start().waitFor())
                        .isZero();
                assertThat(get(url + "/health/live", OLD)).isEqualTo(200);
            }

            process.destroy();

            assertThat(process.waitFor(20, TimeUnit.SECONDS)).as("it has ended").isTrue();
            assertThat(process.exitValue()).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    /** Whether what the virtual machine writes to stdout does not block. */
    private static boolean refusesWhatDoesNotFit(Process process) {
        try {
            String flags = Files.readAllLines(Path.of("/proc/" + process.pid() + "/fdinfo/1")).stream()
                    .filter(line -> line.startsWith("flags:")).findFirst().orElseThrow();
            return (Integer.parseInt(flags.substring("flags:".length()).strip(), 8) & O_NONBLOCK) != 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Process start(String... options) throws IOException {
        // Under nohup SIGHUP is ignored, which Java leaves so.
        List<String> command = new ArrayList<>(List.of("env", "--default-signal=HUP",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx256m", "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow", "-cp",
                System.getProperty("java.class.path"), FakeServerMain.class.getName(), "--port", "0", "--data",
                directory.resolve("data").toString()));
        command.addAll(List.of(options));
        return new ProcessBuilder(command).redirectError(directory.resolve("stderr").toFile()).start();
    }

    private static String said(Path log) {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void hangUp(Process process) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("kill", "-HUP", Long.toString(process.pid())).start().waitFor()).isZero();
    }

    private static int get(String url, String token) {
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client
                    .send(HttpRequest.newBuilder(URI.create(url)).timeout(Duration.ofSeconds(20))
                            .header("Authorization", "Bearer " + token).build(),
                            HttpResponse.BodyHandlers.discarding())
                    .statusCode();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }
}
