package io.holdfast.tests.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.components.FreePort;
import io.holdfast.testkit.component.Components;
import io.holdfast.tests.process.DocumentShell;
import io.holdfast.tests.process.Eventually;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The commands of docs/start/http.md as they stand there, in an empty directory. What a reader has and a test must not use is put in their
 * way: {@code ./holdfast} runs what this build has packaged, and both servers get free ports.
 */
class StartPageIT {

    private static final Path ROOT = Path.of(System.getProperty("holdfast.root", "../.."));
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Pattern SCRIPT = Pattern.compile("(?<![\\w/])(?:scripts/[\\w-]+\\.sh|\\.ci/run)");
    private static final Pattern PROFILE = Pattern.compile("mvn[^`\n]* -P([\\w-]+)");

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path place;

    private int shopPort;
    @SuppressWarnings("NullAway.Init") // set before each test
    private DocumentShell shell;

    @BeforeEach
    void preparePlace() throws IOException {
        shopPort = FreePort.choose();
        shell = new DocumentShell(place);
        shell.script("tools/python3", "PATH=${PATH#*:}\nexec python3 \"$@\" " + shopPort);
    }

    @AfterEach
    void endProcesses() {
        shell.close();
    }

    @Test
    void theFirstTransactionIsConfirmedThoughTheParticipantIsDownAndTheCoordinatorIsKilled() throws Exception {
        Components.require("install curl and Python 3", "curl", "python3");
        Map<String, String> blocks = blocks();
        Process coordinator = run("server", blocks);
        Process participant = run("participant", blocks);
        awaitReady(coordinator);
        awaitPort(shopPort, participant);

        Process caller = run("caller", "exec sh -e");
        String transaction = block(blocks, "first-transaction");
        int decision = transaction.indexOf("# Submit the decision");
        assertThat(decision).as("where the page decides").isPositive();
        type(caller, transaction.substring(0, decision) + "echo held\n");
        Eventually.holds("both holds are there", LIMIT, () -> said("caller").contains("held\n") || !caller.isAlive());
        assertThat(said("participant")).contains("/stock/try?", "{\"tea\":1}", "/money/try?", "{\"cents\":450}");

        DocumentShell.end(participant);
        type(caller, transaction.substring(decision) + "exit\n");
        assertThat(caller.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(caller.exitValue()).as("%s", said("caller")).isZero();
        assertThat(said("caller").lines().filter(line -> line.equals("{\"ok\":true}")))
                .as("responses to the Try calls: %s", said("caller")).hasSize(2);
        assertThat(said("caller")).contains("\"state\":\"TRYING\"", "\"state\":\"CONFIRMING\"");
        DocumentShell.end(coordinator);

        // First the participant: a coordinator that finds it down backs off before it retries.
        awaitPort(shopPort, run("participant", blocks));
        awaitReady(run("server", blocks));
        Eventually.holds("both Confirms arrive", LIMIT,
                () -> said("participant").contains("/stock/confirm?")
                        && said("participant").contains("/money/confirm?"));
        Eventually.holds("the state is CONFIRMED", LIMIT, () -> statusNow(transaction).equals("CONFIRMED"));
    }

    @Test
    void everyBlockOfCommandsIsTestedHere() throws IOException {
        assertThat(blocks().keySet()).containsExactlyInAnyOrder("server", "participant", "first-transaction");
    }

    @Test
    void everyScriptAndProfileThatADocumentNamesExists() throws IOException {
        String pom = Files.readString(ROOT.resolve("pom.xml"));
        for (Path document : documents()) {
            String text = Files.readString(document);
            assertThat(SCRIPT.matcher(text).results().map(found -> ROOT.resolve(found.group())))
                    .as("scripts that %s names", document).allMatch(Files::isExecutable);
            assertThat(PROFILE.matcher(text).results().map(found -> "<id>" + found.group(1) + "</id>"))
                    .as("profiles that %s names", document).allMatch(pom::contains);
        }
    }

    private static Map<String, String> blocks() throws IOException {
        return DocumentShell.blocks(ROOT.resolve("docs/start/http.md"), "start");
    }

    private static String block(Map<String, String> blocks, String name) {
        String block = blocks.get(name);
        if (block == null) {
            throw new AssertionError("the page has no block " + name + ", only " + blocks.keySet());
        }
        return block;
    }

    private static List<Path> documents() throws IOException {
        try (Stream<Path> top = Files.list(ROOT); Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
            return Stream.concat(top, docs).filter(file -> file.toString().endsWith(".md")).toList();
        }
    }

    /** Asks with the last line of the block, as a reader would. */
    private String statusNow(String transaction) throws Exception {
        String gid = said("participant").replaceFirst("(?s).*[?&]gid=([^&]*)&.*", "$1");
        String definitions = transaction.substring(0, transaction.indexOf("# Get a transaction id"));
        String question = transaction.strip().lines().reduce("", (before, line) -> line);
        Process asked = run("status", definitions + "gid=" + gid + "\n" + question);
        assertThat(asked.waitFor()).isZero();
        Matcher status = Pattern.compile("\"state\":\"([A-Z_]+)\"").matcher(said("status"));
        return status.find() ? status.group(1) : "";
    }

    private Process run(String name, Map<String, String> blocks) throws IOException {
        return run(name, block(blocks, name));
    }

    private Process run(String name, String commands) throws IOException {
        return shell.run(name, commands, "COORDINATOR", shell.url(), "SHOP", "http://127.0.0.1:" + shopPort);
    }

    private String said(String name) throws IOException {
        return shell.said(name);
    }

    private static void type(Process shell, String commands) throws IOException {
        OutputStream in = shell.getOutputStream();
        in.write(commands.getBytes(StandardCharsets.UTF_8));
        in.flush();
    }

    private void awaitReady(Process coordinator) throws Exception {
        Eventually.holds("the server says that it listens", LIMIT, () -> shell.listens(coordinator, "server"));
    }

    private static void awaitPort(int port, Process process) throws Exception {
        Eventually.holds("something listens on port " + port, LIMIT, () -> {
            assertThat(process.isAlive()).as("the process that should listen on port %d", port).isTrue();
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                return socket.isConnected();
            } catch (IOException e) {
                return false;
            }
        });
    }
}
