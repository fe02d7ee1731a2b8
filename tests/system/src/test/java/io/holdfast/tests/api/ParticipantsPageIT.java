package io.holdfast.tests.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.components.FreePort;
import io.holdfast.testkit.component.Components;
import io.holdfast.tests.process.DocumentShell;
import io.holdfast.tests.process.Eventually;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of docs/guides/participants.md as they stand there, but for the port. */
@Tag("nightly")
class ParticipantsPageIT {

    private static final Path ROOT = Path.of(System.getProperty("holdfast.root", "../..")).toAbsolutePath();
    private static final String SERVICE = "examples/stock_service.py";
    private static final Duration LIMIT = Duration.ofSeconds(180);

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path place;

    private int port;
    @SuppressWarnings("NullAway.Init") // set before each test
    private DocumentShell shell;

    @BeforeEach
    void openTheShell() throws IOException {
        Components.require("install Python 3", "python3");
        port = FreePort.choose();
        shell = new DocumentShell(place);
        Files.createDirectories(place.resolve(SERVICE).resolveSibling("."));
    }

    /** The service may be a child of a command that has ended. */
    @AfterEach
    void endTheService() throws IOException, InterruptedException {
        Process end = shell.run("end", "test ! -f stock.pid || kill -9 $(cat stock.pid)");
        assertThat(end.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        shell.close();
    }

    private static Map<String, String> blocks() throws IOException {
        return DocumentShell.blocks(ROOT.resolve("docs/guides/participants.md"), "participants");
    }

    private int run(String block) throws Exception {
        String command = blocks().getOrDefault(block, "exit 9");
        Process process = shell.run(block, command.replace("8081", Integer.toString(port)));
        assertThat(process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).as("%s ends", block).isTrue();
        return process.exitValue();
    }

    private void serve(String service) throws Exception {
        Files.writeString(place.resolve(SERVICE), service);
        assertThat(run("serve")).isZero();
        Eventually.holds("the participant listens", LIMIT, () -> {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                return socket.isConnected();
            } catch (IOException e) {
                return false;
            }
        });
    }

    @Test
    void everyBlockOfCommandsIsTestedHere() throws IOException {
        assertThat(blocks().keySet()).containsExactly("serve", "check", "restart");
    }

    @Test
    void theSmallParticipantKeepsEveryRuleAlsoWhenItDies() throws Exception {
        serve(Files.readString(ROOT.resolve(SERVICE)));

        assertThat(run("check")).as("%s", shell.said("check")).isZero();
        assertThat(shell.said("check")).startsWith("stock: no violations in ");
        assertThat(run("restart")).as("%s", shell.said("restart")).isZero();
    }

    @Test
    void aParticipantThatForgetsInARestartIsFound() throws Exception {
        String kept = "create table if not exists fence";
        String service = Files.readString(ROOT.resolve(SERVICE));
        assertThat(service).contains(kept);
        serve(service.replace(kept, "drop table if exists fence; create table fence"));

        assertThat(run("restart")).as("%s", shell.said("restart")).isEqualTo(1);
        assertThat(shell.said("restart")).startsWith("stock: 1 of 10 rules violated\nR10 ");
    }
}
