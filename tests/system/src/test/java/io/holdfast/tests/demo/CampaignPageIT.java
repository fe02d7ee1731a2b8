package io.holdfast.tests.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testkit.OtlpReceiver;
import io.holdfast.tests.process.DocumentShell;
import io.holdfast.tests.process.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of docs/operations/campaign.md verbatim, and prints the duration of each step. */
@Tag("nightly")
@Timeout(900)
class CampaignPageIT {
    private static final Path PAGE = Path.of(System.getProperty("holdfast.root", "../.."),
            "docs/operations/campaign.md");
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final Map<String, String> remaining = DocumentShell.blocks(PAGE, "campaign");
    private final String variables = take("variables");
    private final OtlpReceiver collector = new OtlpReceiver();
    private final DocumentShell shell;
    private final Process demo;

    CampaignPageIT(@TempDir Path directory) throws IOException {
        shell = new DocumentShell(directory);
        shell.useExplicitAddresses();
        demo = shell.run("start", "exec " + take("start"), "OTEL_EXPORTER_OTLP_ENDPOINT", collector.endpoint());
    }

    @AfterEach
    void stop() throws Exception {
        try (collector; shell) {
            demo.destroy();
            demo.waitFor(TIMEOUT);
            System.out.println(shell.said("start"));
        }
    }

    @Test
    void campaignEndsWithConsistentDatabases() throws Exception {
        awaitOutput("The shop keeps running", 1);
        String pay = run("pay", "echo ${pay#http://}", 0).strip();

        assertThat(step("check", 1)).contains(pay, "need attention");
        step("repair", 0);
        awaitOutput("recheck  ok", 1);
        assertThat(metric("holdfast_workers ")).isLessThan(2);
        step("settings", 0);
        step("workers", 0);
        step("peak", 0);
        int spansBeforeDelay = collector.spans().size();
        assertThat(step("slow", 0)).contains(pay, "up from");
        Eventually.holds("a trace shows the delay", TIMEOUT, () -> collector.spans().stream().skip(spansBeforeDelay)
                .anyMatch(span -> span.name().equals("confirm 03") && span.duration().toMillis() >= 800));
        step("lift", 0);
        Eventually.holds("the rule admits the whole load", TIMEOUT, this::admitsFiftyBeginsInARow);
        step("end", 0);
        awaitOutput("recheck  ok", 2);

        assertThat(remaining).as("blocks that were not run").isEmpty();
    }

    private boolean admitsFiftyBeginsInARow() throws Exception {
        double refused = begins("refused");
        double passed = begins("passed");
        Eventually.holds("orders are admitted", TIMEOUT, () -> {
            Eventually.pass(1_000);
            return begins("passed") >= passed + 50;
        });
        return begins("refused") == refused;
    }

    private double begins(String result) throws Exception {
        return metric("holdfast_rule_begins_total.*" + result);
    }

    private double metric(String pattern) throws Exception {
        String line = run("metric", "curl -fsS \"$server/metrics\" | grep '^" + pattern + "'", 0);
        return Double.parseDouble(line.substring(line.lastIndexOf(' ')));
    }

    private void awaitOutput(String prefix, int times) throws Exception {
        long startedAtNanos = System.nanoTime();
        Eventually.holds(prefix, TIMEOUT, () -> {
            String output = shell.said("start");
            assertThat(demo.isAlive() && !output.contains("FAILED")).as("%s", output).isTrue();
            return output.lines().filter(line -> line.startsWith(prefix)).count() >= times;
        });
        printDuration(prefix, startedAtNanos);
    }

    private String step(String name, int exitCode) throws Exception {
        long startedAtNanos = System.nanoTime();
        String output = run(name, take(name), exitCode);
        System.out.print(output);
        printDuration(name, startedAtNanos);
        return output;
    }

    private static void printDuration(String name, long startedAtNanos) {
        System.out.println(
                "campaign: " + name + ": " + Duration.ofNanos(System.nanoTime() - startedAtNanos).toSeconds() + " s");
    }

    private String run(String name, String commands, int exitCode) throws Exception {
        Process process = shell.run(name, "set -e\n" + variables + commands);
        assertThat(process.waitFor(TIMEOUT)).as("%s: %s", name, shell.said(name)).isTrue();
        assertThat(process.exitValue()).as("%s: %s", name, shell.said(name)).isEqualTo(exitCode);
        return shell.said(name);
    }

    private String take(String name) {
        return Objects.requireNonNull(remaining.remove(name), name);
    }
}
