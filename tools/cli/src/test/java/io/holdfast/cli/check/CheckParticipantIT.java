package io.holdfast.cli.check;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.holdfast.check.testing.Mistake;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;

/** Participants over HTTP. {@code ParticipantCheckTest} has every mistake. */
class CheckParticipantIT {

    private final StringWriter out = new StringWriter();

    private int check(WarehouseServer server, String... more) {
        List<String> arguments = new ArrayList<>(List.of("--url", server.url() + "/stock/{op}", "--payload", "\"tea\"",
                "--watch", server.url() + "/amounts"));
        arguments.addAll(List.of(more));
        return new CommandLine(new CheckParticipantCommand()).setCaseInsensitiveEnumValuesAllowed(true)
                .setOut(new PrintWriter(out, true)).execute(arguments.toArray(String[]::new));
    }

    @ParameterizedTest
    @CsvSource({"tcc,no violations", "saga,all 10 rules passed"})
    void aCorrectParticipantKeepsEveryRule(String mode, String summary) throws IOException {
        try (WarehouseServer server = new WarehouseServer(5, null)) {
            assertThat(check(server, "--mode", mode, "--invariant", "free + held + sold = 5")).as("%s", out).isZero();
        }
        assertThat(out.toString()).startsWith("stock: " + summary + " in ");
    }

    @ParameterizedTest
    @EnumSource(value = Mistake.class, names = {"CONFIRM_ANSWERS_204", "CANCEL_WITHOUT_TRY_FAILS", "LATE_TRY_HOLDS"})
    @Tag("extended")
    void aMistakeIsFoundByItsRule(Mistake mistake) throws IOException {
        try (WarehouseServer server = new WarehouseServer(5, mistake)) {
            assertThat(check(server)).as("%s", out).isEqualTo(1);
        }
        assertThat(out.toString()).startsWith("stock: 1 of 12 rules violated\n" + mistake.rule() + " ");
    }

    /** A Try whose answer is lost may still run when its Cancel comes: so this mistake can break a second rule. */
    @Test
    @Tag("extended")
    void twoCallsAtOnceThatBothActAreFound() throws IOException {
        try (WarehouseServer server = new WarehouseServer(5, Mistake.TWO_AT_ONCE_BOTH_ACT)) {
            assertThat(check(server)).as("%s", out).isEqualTo(1);
        }
        assertThat(out.toString()).containsPattern("^stock: [12] of 12 rules violated\nR8 ");
    }

    @Test
    void programsGetTheReportAsJson(@TempDir Path place) throws IOException {
        Path file = place.resolve("report.json");
        try (WarehouseServer server = new WarehouseServer(500, Mistake.REJECTED_TRY_LEAVES_A_HOLD)) {
            assertThat(check(server, "--rejected", "\"tea, all of it\"", "--json", file.toString())).isEqualTo(1);
        }
        JsonNode report = new JsonMapper().readTree(file.toFile());
        assertThat(report.path("participant").textValue()).isEqualTo("stock");
        assertThat(report.path("kept").booleanValue()).isFalse();
        JsonNode broken = report.path("broken").path(0);
        assertThat(broken.path("rule").textValue()).isEqualTo("R9");
        assertThat(broken.path("calls").findValuesAsText("held")).isNotEmpty();
    }
}
