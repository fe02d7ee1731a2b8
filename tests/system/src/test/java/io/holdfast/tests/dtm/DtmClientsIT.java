package io.holdfast.tests.dtm;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.components.FreePort;
import io.holdfast.components.Python;
import io.holdfast.testkit.component.Components;
import io.holdfast.tests.process.DtmWire;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.Participant;
import io.holdfast.tests.process.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Published clients of dtm, unmodified and each from its registry, bring TCC, Saga and messages to their ends. The one in Java has a module of
 * its own: {@code tests/clients/dtmcli-java}.
 */
class DtmClientsIT {

    private static final Duration END = Duration.ofSeconds(30);

    /** What the client says of each transaction, the status in dtm's words, and what its participants are asked. */
    private enum End {
        CONFIRMED("succeed", "try/first", "try/second", "confirm/first", "confirm/second"), //
        ABORTED("failed", "try/first", "try/refused", "cancel/first", "cancel/refused"), //
        SUCCEEDED("succeed", "action/first", "action/second"), //
        SENT("succeed", "action/first"), //
        FAILED("failed", "action/first", "action/refused", "compensate/refused", "compensate/first");

        final String status;
        final List<String> calls;

        End(String status, String... calls) {
            this.status = status;
            this.calls = List.of(calls);
        }
    }

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path place;

    private final Map<String, List<String>> calls = new ConcurrentHashMap<>();
    @SuppressWarnings("NullAway.Init") // set before each test
    private Participant shop;
    @SuppressWarnings("NullAway.Init")
    private ServerProcess server;

    @BeforeEach
    void start() throws Exception {
        shop = new Participant(0, call -> {
            calls.computeIfAbsent(call.gid(), gid -> new CopyOnWriteArrayList<>()).add(call.op() + call.path());
            return call.path().equals("/refused") && (call.op().equals("try") || call.op().equals("action"))
                    ? 409
                    : 200;
        });
        server = ServerProcess.start(place.resolve("data"), FreePort.choose());
    }

    @AfterEach
    void stop() {
        server.close();
        shop.close();
    }

    @Test
    void python() throws Exception {
        Python python = Components.python("pip");
        ClientProgram program = new ClientProgram(place);
        program.copy("caller.py", "caller.py");
        Path client = program.install(python);
        server.awaitListening();

        ProcessBuilder caller = python.process("caller.py", server.url(), shop.url());
        Python.addPath(caller.environment(), client);

        endsAsItSays(program.run(caller));
    }

    @Test
    void go() throws Exception {
        ClientProgram program = new ClientProgram(place);
        program.buildGo("caller", "caller");
        server.awaitListening();

        List<String> said = program.run(new ProcessBuilder("./caller", server.url(), shop.url()));

        endsAsItSays(said);
    }

    private void endsAsItSays(List<String> said) throws Exception {
        List<End> ends = new ArrayList<>();
        try (DtmWire dtm = new DtmWire(server.url())) {
            for (String line : said) {
                if (line.matches("(tcc|saga|msg) .*")) {
                    String gid = line.split(" ")[1];
                    End end = End.valueOf(line.split(" ")[2].toUpperCase(Locale.ROOT));
                    ends.add(end);
                    Eventually.holds(line, END, () -> dtm.query(gid).path("transaction").path("status").asText()
                            .equals(end.status));
                    assertThat(calls.get(gid)).as(line).containsExactlyInAnyOrderElementsOf(end.calls);
                }
            }
        }
        assertThat(ends).as("%s", said).containsExactly(End.CONFIRMED, End.SUCCEEDED, End.ABORTED, End.FAILED,
                End.SUCCEEDED, End.SENT);
    }
}
