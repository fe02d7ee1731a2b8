package io.holdfast.tests.browser;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.components.FreePort;
import io.holdfast.tests.process.Cli;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The controller of a migration that has entered its first step. One server acts as both engines. */
final class MigrationController implements AutoCloseable {

    private static final Pattern CREATE_STATEMENT = Pattern.compile("(?ims)^\\s*create (table|index|unique) .*?;$");

    private final int port;
    private final Process process;

    MigrationController(Path directory, String journalUrl, String engineUrl) throws Exception {
        String settings = Files.writeString(directory.resolve("move.yaml"), """
                service: order-service
                journal: "%1$s"
                old: {engine: "%2$s", grpc: "%3$s"}
                new: {engine: "%2$s", grpc: "%3$s"}
                """.formatted(journalUrl, engineUrl, engineUrl.replace("http://", ""))).toString();
        Cli cli = new Cli(directory);
        createJournal(journalUrl, cli.run("migrate", "plan", "-f", settings).out());
        port = FreePort.choose();
        Path output = directory.resolve("controller.out");
        process = cli.start(output, directory.resolve("controller.err"), "migrate", "guard", "-f", settings, "--port",
                Integer.toString(port));
        ServerProcess.neverOutlives(process);
        Eventually.holds("the controller listens", Duration.ofMinutes(1),
                () -> Files.readString(output).contains(url()));
        Cli.Outcome advance = cli.run("migrate", "advance", "-f", settings, "--reason",
                "<b data-injected>rehearsal</b>");
        assertThat(advance.exitCode()).as("%s", advance).isZero();
    }

    private static void createJournal(String url, String plan) throws SQLException {
        assertThat(plan).containsPattern(CREATE_STATEMENT);
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            for (MatchResult sql : CREATE_STATEMENT.matcher(plan).results().toList()) {
                statement.execute(sql.group());
            }
        }
    }

    String url() {
        return "http://127.0.0.1:" + port;
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
