package io.holdfast.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.admin.health.CheckResult;
import io.holdfast.admin.health.Finding;
import io.holdfast.admin.health.HealthReport;
import io.holdfast.admin.health.HealthReporter;
import io.holdfast.admin.health.Risk;
import io.holdfast.cli.client.StubServer;
import io.holdfast.components.FreePort;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class DoctorCommandTest {

    @TempDir
    Path directory;

    private final StringWriter output = new StringWriter();

    private int runWithoutServer(String... options) throws IOException {
        PrintWriter writer = new PrintWriter(output, true);
        return new CommandLine(new DoctorCommand()).setOut(writer).setErr(writer).execute(
                Stream.concat(Stream.of("--server=http://127.0.0.1:" + FreePort.choose()), Stream.of(options))
                        .toArray(String[]::new));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"--offline | requires --settings",
            "--settings=s --move=m | --move cannot be combined",
            "--ignore=R2 | names no risk", "--unused-for=0s | allowed: 1s to 365d",
            "--rejecting-for=soon | not a duration",
            "--fence=jdbc:mariadb://127.0.0.1:0/d?user=a;password=X | malformed parameter",
            "--fence=jdbc:postgresql://127.0.0.1:0/d?user=a?password=X | malformed parameter",
            "--prometheus=. | a regular file", "--bundle=absent/b.zip | an existing directory"})
    void rejectsInvalidOptions(String options, String message) throws IOException {
        assertThat(runWithoutServer(options.split(" ", -1))).isEqualTo(2);
        assertThat(output.toString()).contains(message);
    }

    @Test
    void recommendationDoesNotChangeTheExitCode() throws IOException {
        HealthReport report = new HealthReport(Instant.EPOCH,
                Stream.of(Risk.values()).map(risk -> CheckResult.of(risk).build()).toList(),
                List.of(new Finding("seata-agent", "shop lacks it.", "Add it.", null)));
        try (StubServer server = new StubServer()) {
            server.answers("GET", HealthReporter.PATH, 200, report.toJson().toString());

            assertThat(new CommandLine(new DoctorCommand()).setOut(new PrintWriter(output))
                    .execute("--server", server.url())).isZero();
        }
        assertThat(output.toString()).contains("Recommended:", "seata-agent: shop lacks it.", "0 found");
    }

    @Test
    void bundleNeverReplacesAFile() throws IOException {
        Path file = Files.writeString(directory.resolve("bundle.zip"), "earlier");

        assertThat(runWithoutServer("--bundle=" + file)).isEqualTo(2);
        assertThat(file).hasContent("earlier");
    }

    @Test
    void unreachableServerIsNeverReportedAsClean() throws IOException {
        Path metrics = Files.writeString(directory.resolve("doctor.prom"), "status=\"clean\"} 1");

        assertThat(runWithoutServer("--prometheus=" + metrics, "--move=" + directory.resolve("absent.yaml"))).isOne();
        assertThat(output.toString()).contains("cannot connect", "absent.yaml", "0 found, 0 clean");
        assertThat(metrics).content().contains("status=\"incomplete\"} 1").doesNotContain("status=\"clean\"} 1");
    }
}
