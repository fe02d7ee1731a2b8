package io.holdfast.cli.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.admission.address.AllowList;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

class CheckParticipantCommandTest {

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String... arguments) {
        return new CommandLine(new CheckParticipantCommand()).setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionExceptionHandler((error, command, parsed) -> {
                    command.getErr().println(error.getMessage());
                    return ((CommandLine.IExitCodeGenerator) error).getExitCode();
                }).setOut(new PrintWriter(out, true)).setErr(new PrintWriter(err, true)).execute(arguments);
    }

    private int check(WarehouseServer server, String payload) {
        return run("--url", server.url() + "/stock/{op}", "--payload", payload, "--watch", server.url() + "/amounts");
    }

    @Test
    void aParticipantThatIsNotReadyIsNotJudged() throws IOException {
        try (WarehouseServer server = new WarehouseServer(0, null)) {
            assertThat(check(server, "\"tea\"")).isEqualTo(2);
            assertThat(check(server, "milk")).isEqualTo(2);
        }
        assertThat(err.toString().lines()).satisfiesExactly(
                line -> assertThat(line).contains("the first Try was rejected: 409", "enough"),
                line -> assertThat(line).contains("the first Try got 404 (there is only tea)", "payload"));
    }

    @Test
    void aParticipantMayAskForAToken() throws IOException {
        try (WarehouseServer server = new WarehouseServer(5, null, "Bearer secret")) {
            assertThat(check(server, "\"tea\"")).isEqualTo(2);
            assertThat(run("--url", server.url() + "/stock/{op}", "--payload", "\"tea\"", "--watch",
                    server.url() + "/amounts", "--header", "authorization: Bearer secret")).as("%s%s", out, err)
                    .isZero();
        }
    }

    @Test
    void aPayloadMayBeBinary() throws IOException {
        try (WarehouseServer server = new WarehouseServer(5, null)) {
            String tea = Base64.getEncoder().encodeToString("\"tea\"".getBytes(StandardCharsets.UTF_8));
            assertThat(run("--url", server.url() + "/stock/{op}", "--payload", tea, "--base64", "--watch",
                    server.url() + "/amounts")).as("%s%s", out, err).isZero();
        }
    }

    @Test
    void onlyLoopbackMayBeCalledUnlessMoreIsAllowed() {
        OptionSpec allow = new CommandLine(new CheckParticipantCommand()).getCommandSpec().findOption("--allow");
        assertThat(allow.<Object>getValue()).isEqualTo(AllowList.LOOPBACK);
    }

    /** Every address is that of the test's own server. */
    @ParameterizedTest
    @ValueSource(strings = {
            "--url SERVER/stock/{op} --watch SERVER/amounts --allow 127.0.0.2 # --url: 127.0.0.1 is not an allowed host",
            "--url SERVER/stock/{op} --watch SERVER/amounts --allow 127.0.0.1/8 # allow=127.0.0.1/8 is not allowed",
            "--url SERVER/stock/{operation} --watch SERVER/amounts # placeholder is {op} in --url",
            "--url SERVER/stock/{op} --watch PORT/amounts # --watch: url", "--url SERVER/stock/{op} # --watch",
            "--url SERVER/stock/{op} --watch SERVER/nothing # the amounts cannot be read from",
            "--url SERVER/stock/{op} --watch SERVER/amounts --invariant free # at its end",
            "--url SERVER/stock/{op} --watch SERVER/amounts --invariant fre=5 # watched: free, held, sold",
            "--url SERVER/stock/{op} --watch SERVER/amounts --payload {} --base64 # --payload: the value must be valid Base64",
            "--url SERVER/stock/{op} --watch SERVER/amounts --header secret # --header: expected NAME: VALUE",
            "--url SERVER/stock/{op} --watch SERVER/amounts --header host:shop # host",
            "--url SERVER/stock/{op} --watch SERVER/amounts --mode xa # xa"})
    void badInputIsOneClearLineAndMovesNothing(String line) throws IOException {
        String[] parts = line.split(" # ");
        try (WarehouseServer server = new WarehouseServer(5, null)) {
            String arguments = parts[0].replace("SERVER", server.url()).replace("PORT",
                    server.url().replace("http://", ""));
            assertThat(run(arguments.split(" "))).isEqualTo(2);
            assertThat(server.calls()).isZero();
        }
        assertThat(err.toString().lines().findFirst().orElse("")).contains(parts[1]);
        assertThat(out.toString()).isEmpty();
    }
}
