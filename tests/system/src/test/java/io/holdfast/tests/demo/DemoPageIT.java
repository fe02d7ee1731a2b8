package io.holdfast.tests.demo;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.components.PostgresServer;
import io.holdfast.testkit.component.Components;
import io.holdfast.testkit.component.MariaDbServer;
import io.holdfast.testkit.component.RedisServer;
import io.holdfast.tests.process.DocumentShell;
import io.holdfast.tests.process.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands of docs/start/demo.md as they stand there, on what this build has packaged. */
class DemoPageIT {
    private static final Path ROOT = Path.of(System.getProperty("holdfast.root", "../..")).toAbsolutePath();
    private static final Path PAGE = ROOT.resolve("docs/start/demo.md");
    private static final long LIMIT_SECONDS = 240;

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path place;

    private Map<String, String> blocks = Map.of();
    @SuppressWarnings("NullAway.Init") // set before each test
    private DocumentShell shell;

    @BeforeEach
    void openTheShell() throws IOException {
        shell = new DocumentShell(place);
        shell.script("scripts/components.sh", "exec '" + ROOT.resolve("scripts/components.sh") + "'");
        blocks = DocumentShell.blocks(PAGE, "demo");
    }

    @AfterEach
    void closeTheShell() {
        shell.close();
    }

    @Test
    void everyBlockIsTestedHereAndThereIsNoSql() throws IOException {
        assertThat(blocks.keySet()).containsExactlyInAnyOrder("short", "group", "move", "real", "mixed", "tenants",
                "keep");
        assertThat(DocumentShell.blocks(PAGE, "demo", "sql")).isEmpty();
    }

    /** The check of a new machine ends with a longer run of the same. */
    @Test
    @Tag("nightly")
    void aShortRunKeepsItsPromises() throws Exception {
        JsonNode report = run("short");

        assertThat(report.path("verdict").asText()).as("%s", report).isEqualTo("ok");
        assertThat(report.path("coordinator").path("kills").asInt()).isEqualTo(1);
    }

    /** A dozen processes: too much beside other tests. */
    @Test
    @Tag("nightly")
    void aRunOnAGroupWithWorkersKeepsItsPromises() throws Exception {
        JsonNode report = run("group");

        assertThat(report.path("verdict").asText()).as("%s", report).isEqualTo("ok");
        assertThat(report.path("coordinator").path("kills").asInt()).isEqualTo(1);
        assertThat(report.path("details").path("workerKills").asInt()).isEqualTo(1);
    }

    @Test
    @Tag("nightly")
    void aRunThatMovesEndsOnTheNewEngine() throws Exception {
        JsonNode report = run("move");

        assertThat(report.path("verdict").asText()).as("%s", report).isEqualTo("ok");
        assertThat(shell.said("move")).contains("move     at drain");
    }

    @Test
    @Tag("nightly")
    void aRunOnTheDatabasesOfTheMachineKeepsItsPromises() throws Exception {
        MariaDbServer.require();
        RedisServer.require();
        Components.require(PostgresServer.programs());
        Components.python("psycopg2");

        JsonNode report = run("real");

        assertThat(report.path("verdict").asText()).as("%s", report).isEqualTo("ok");
        assertThat(report.path("coordinator").path("kills").asInt()).isEqualTo(1);
        assertThat(shell.said("real")).contains("components: all present", "order service", "jdbc:mariadb:",
                "in Redis");
    }

    @ParameterizedTest
    @ValueSource(strings = {"mixed", "tenants"})
    @Tag("nightly")
    void nestedTransactionsAndTenantsSurviveAKill(String block) throws Exception {
        JsonNode report = run(block);

        assertThat(report.path("verdict").asText()).as("%s", report).isEqualTo("ok");
        assertThat(report.path("coordinator").path("kills").asInt()).isEqualTo(1);
    }

    /** With tenants, the commands need a token. */
    @ParameterizedTest
    @ValueSource(strings = {"", "--tenants 2"})
    @Tag("nightly")
    @Timeout(900)
    void printedCommandsRepairTheStuckOrder(String options) throws Exception {
        shell.useExplicitAddresses();
        Process demo = shell.run("keep", "exec " + blocks.getOrDefault("keep", "false").strip() + " " + options);
        try {
            String output = awaitOutput(demo, "The shop keeps running");
            String retry = find(output, "(\\./holdfast tx retry .*)");
            String show = find(output, "(\\./holdfast tx show .*)");
            assertThat(execute("console", "curl -fsS " + find(output, "console +(\\S+)"))).contains("<html");
            assertThat(execute("invalid", ". ./report.json.env; curl -sS -X PUT $load/rate -d 1001"))
                    .contains("0 to 1000");

            execute("early-retry", retry);
            assertThat(execute("show", show)).contains("CONFIRMING", "risk review");
            assertThat(shell.said("keep")).doesNotContain("recheck  ");
            // An automatic retry may finish the order first, and the command then has nothing to do.
            execute("repair",
                    find(output, "(curl .*)") + "\n" + retry + " || " + show + " | grep 'all branches took effect'");

            JsonNode orders = new ObjectMapper().readTree(place.resolve("report.json").toFile()).path("orders");
            assertThat(awaitOutput(demo, "none unfinished")).contains("recheck  ok: %s orders placed, %s confirmed"
                    .formatted(orders.path("placed").asInt() + 1, orders.path("confirmed").asInt() + 1));
        } finally {
            demo.destroy();
            demo.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS);
            System.out.println(shell.said("keep"));
        }
        assertThat(place.resolve("report.json.env")).doesNotExist();
    }

    private String awaitOutput(Process demo, String text) throws Exception {
        Eventually.holds(text, Duration.ofSeconds(2 * LIMIT_SECONDS),
                () -> shell.said("keep").contains(text) || !demo.isAlive());
        assertThat(shell.said("keep")).contains(text);
        return shell.said("keep");
    }

    private static String find(String output, String pattern) {
        return Pattern.compile(pattern).matcher(output).results().findFirst().orElseThrow().group(1);
    }

    private JsonNode run(String block) throws Exception {
        execute(block, blocks.getOrDefault(block, "exit 1"));
        return new ObjectMapper().readTree(Files.readString(place.resolve("report.json")));
    }

    private String execute(String block, String commands) throws Exception {
        Process process = shell.run(block, "set -e\n" + commands);
        assertThat(process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)).as("%s ends: %s", block, shell.said(block))
                .isTrue();
        assertThat(process.exitValue()).as("%s said: %s", block, shell.said(block)).isZero();
        return shell.said(block);
    }
}
