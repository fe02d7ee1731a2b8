package io.holdfast.tests.browser;

import io.holdfast.components.FreePort;
import io.holdfast.testkit.component.MariaDbServer;
import io.holdfast.tests.process.Place;
import io.holdfast.tests.process.ServerGroup;
import io.holdfast.tests.process.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The console in Chromium. {@code -Dholdfast.checks=REGEX} selects checks by name, and {@code -Dholdfast.regenerate=true} updates the
 * README's screenshot.
 */
class ConsoleBrowserIT {

    private static final String TOKEN = "console-test-root-token";
    private static final String CONFIGURATION = """
            token: %s
            settings: "%s"
            """.formatted(TOKEN, BrowserChecks.SOURCES.resolve("fixture/settings.yaml"));
    private static final Place WITH_SHOP_HOSTS = new Place("127.0.0.1", List.of(),
            Map.of("JDK_JAVA_OPTIONS",
                    "\"-Djdk.net.hosts.file=" + BrowserChecks.SOURCES.resolve("fixture/hosts") + "\""));

    private final Path directory;

    ConsoleBrowserIT(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void quickChecksPass() throws Exception {
        BrowserChecks checks = new BrowserChecks("quick");
        try (ServerProcess server = startServer(CONFIGURATION)) {
            checks.run("quick", server.url());
        }
    }

    @Test
    @Tag("nightly")
    void allChecksPassOnASingleServer() throws Exception {
        BrowserChecks checks = new BrowserChecks("server");
        try (ServerProcess server = startServer(CONFIGURATION)) {
            runAll(checks, List.of(server.url()), server.url());
        }
    }

    @Test
    @Tag("nightly")
    void allChecksPassThroughAFollower() throws Exception {
        BrowserChecks checks = new BrowserChecks("cluster");
        try (ServerGroup cluster = new ServerGroup(directory, Collections.nCopies(3, WITH_SHOP_HOSTS), CONFIGURATION,
                TOKEN)) {
            runAll(checks, cluster.urls(), cluster.get((cluster.awaitLeader() + 1) % 3).url());
        }
    }

    @Test
    @Tag("nightly")
    void newServerWithoutATokenNeedsNoSignIn() throws Exception {
        BrowserChecks checks = new BrowserChecks("empty");
        try (ServerProcess server = startServer("{}")) {
            checks.run("empty", server.url());
        }
    }

    @Test
    @Tag("nightly")
    void blockedRollbacksOfASeataClientCanBeResolved() throws Exception {
        BrowserChecks checks = new BrowserChecks("locks");
        int seataPort = FreePort.choose();
        try (ServerProcess server = startServer(
                CONFIGURATION + "seata.port: " + seataPort)) {
            checks.run("locks", server.url(), seataPort);
        }
    }

    @Test
    @Tag("nightly")
    void migrationControllerServesItsPage() throws Exception {
        MariaDbServer.require();
        BrowserChecks checks = new BrowserChecks("migration");
        try (MariaDbServer database = MariaDbServer.start();
                ServerProcess server = startServer("{}");
                MigrationController controller = new MigrationController(directory, database.url("journal"),
                        server.url())) {
            checks.run("migration", controller.url());
        }
    }

    @Test
    @Tag("nightly")
    void readmeScreenshotShowsAStuckOrder() throws Exception {
        BrowserChecks checks = new BrowserChecks("readme");
        try (ServerProcess server = startServer(CONFIGURATION)) {
            checks.run("readme", server.url());
        }
        if (Boolean.getBoolean("holdfast.regenerate")) {
            checks.publishScreenshot();
        }
    }

    private static void runAll(BrowserChecks checks, List<String> nodeUrls, String consoleUrl) throws Exception {
        try (ReturnsService returns = new ReturnsService(nodeUrls, TOKEN)) {
            returns.startReturn("return-77");
            checks.run("full", consoleUrl);
        }
    }

    private ServerProcess startServer(String configuration) throws Exception {
        Path file = Files.writeString(directory.resolve("holdfast.yaml"), configuration);
        ServerProcess server = ServerProcess.start(WITH_SHOP_HOSTS, directory.resolve("data"), FreePort.choose(),
                "--config", file.toString());
        server.awaitListening();
        return server;
    }
}
