package io.holdfast.tests.golang;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.components.FreePort;
import io.holdfast.tests.golang.Databases.Database;
import io.holdfast.tests.process.DocumentShell;
import io.holdfast.tests.process.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the tests in sdk/go, and its quick start. */
class GoSdkIT {
    private static final Path SDK = Commands.ROOT.resolve("sdk/go");
    private static final Path QUICK_START = Commands.ROOT.resolve("docs/start/go.md");
    /** The linter uses the same flags, so the dependencies are compiled once. */
    private static final String GO_FLAGS = "-race -buildvcs=false";

    @AutoClose
    @SuppressWarnings("NullAway.Init") // set before all tests
    private static Databases databases;

    @BeforeAll
    static void startDatabases() throws Exception {
        databases = new Databases();
    }

    @Test
    void testsPassWithTheRaceDetector(@TempDir Path directory) throws Exception {
        Path command = Files.writeString(directory.resolve("holdfast"), ServerProcess.command(List.of()).stream()
                .collect(Collectors.joining("' '", "#!/bin/sh\nexec '", "' \"$@\"\n")));
        Files.setPosixFilePermissions(command, PosixFilePermissions.fromString("rwx------"));

        assertThat(Commands.run(SDK, Map.of("GOFLAGS", GO_FLAGS, "HOLDFAST_COMMAND", command.toString(),
                "XDG_STATE_HOME", directory.toString(),
                "HOLDFAST_TEST_POSTGRES", databases.inPostgres("tests").address(),
                "HOLDFAST_TEST_MYSQL", databases.inMariaDb("tests").address()),
                "go", "test", "-count=1", "-vet=off", "./...")).contains("ok  \tholdfast.io/holdfast\t");
    }

    @Test
    void quickStartWorksOutsideTheCheckout(@TempDir Path directory) throws Exception {
        String program = Files.readString(SDK.resolve("examples/quickstart/main.go"));
        assertThat(DocumentShell.blocks(QUICK_START, "go", "go").get("program")).isEqualToIgnoringNewLines(program);
        assertThat(program.lines()).hasSizeLessThan(60);
        Database shop = databases.inPostgres("shop");
        shop.sql().execute(DocumentShell.blocks(QUICK_START, "go", "sql").get("tables"));
        Map<String, String> commands = DocumentShell.blocks(QUICK_START, "go");

        try (ServerProcess server = ServerProcess.start(directory.resolve("data"), FreePort.choose())) {
            Commands.run(directory, Map.of(), "git", "-c", "safe.directory=*", "clone", "--quiet", "--depth=1",
                    "file://" + Commands.ROOT, "holdfast");
            server.awaitListening();
            assertThat(Commands.run(directory,
                    Map.of("GOFLAGS", GO_FLAGS, "DATABASE_URL", shop.address(), "HOLDFAST_SERVER", server.url()), "sh",
                    "-ec", commands.get("module") + "\n" + commands.get("run")))
                    .contains(DocumentShell.blocks(QUICK_START, "go", "text").get("output"));
        }
        assertThat(
                shop.sql().queryForObject("select concat_ws(' ', free, sold, (select count(*) from orders)) from stock",
                        String.class))
                .isEqualTo("0 2 2");
    }
}
