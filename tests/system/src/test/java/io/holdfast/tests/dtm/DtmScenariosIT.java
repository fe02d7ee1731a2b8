package io.holdfast.tests.dtm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.components.FreePort;
import io.holdfast.tests.process.DtmWire;
import io.holdfast.tests.process.ServerProcess;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What clients and participants of dtm see, in every mode and over every protocol. The rows run all at once, and are compared when all have
 * ended, so that a call too many is seen too.
 * <p>
 * {@code -Ddtm.url=http://127.0.0.1:PORT} runs them against a real dtm, whose port for gRPC is the next one.
 */
class DtmScenariosIT {

    private static final String DTM = System.getProperty("dtm.url", "");
    private static final List<DtmScenario> SCENARIOS = DtmScenario.all(!DTM.isEmpty());

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private static Path directory;

    private static final Map<DtmScenario, Map<String, String>> SEEN = new HashMap<>();
    private static @Nullable ServerProcess server;

    @BeforeAll
    static void runThem() throws Exception {
        String url = DTM;
        if (url.isEmpty()) {
            server = ServerProcess.start(directory.resolve("data"), FreePort.choose());
            server.awaitListening();
            url = server.url();
        }
        int port = URI.create(url).getPort();
        try (DtmWire wire = new DtmWire(url);
                DtmCaller caller = new DtmCaller(wire, DTM.isEmpty() ? port : port + 1);
                DtmScenarioRun run = new DtmScenarioRun(wire, caller, !DTM.isEmpty());
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Map<DtmScenario, Future<Map<String, String>>> running = new LinkedHashMap<>();
            SCENARIOS.forEach(scenario -> running.put(scenario, threads.submit(() -> run.seen(scenario))));
            for (Map.Entry<DtmScenario, Future<Map<String, String>>> one : running.entrySet()) {
                SEEN.put(one.getKey(), one.getValue().get());
            }
            SEEN.forEach((scenario, seen) -> seen.put("calls", run.calls(scenario)));
        }
    }

    @AfterAll
    static void stopTheServer() {
        if (server != null) {
            server.close();
        }
    }

    static List<DtmScenario> scenarios() {
        return SCENARIOS;
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("scenarios")
    void clientAndParticipantsSeeWhatTheRowSays(DtmScenario scenario) {
        compare(scenario.expected(), scenario);
    }

    private static void compare(Map<String, String> expected, DtmScenario scenario) {
        Map<String, String> seen = new LinkedHashMap<>(SEEN.getOrDefault(scenario, Map.of()));
        seen.keySet().retainAll(expected.keySet());
        assertThat(seen).isEqualTo(expected);
    }

    /** A table that is always green would prove nothing. */
    @Test
    void aRowWithAnyOtherExpectationFails() {
        DtmScenario right = SCENARIOS.getFirst();
        Map<String, String> others = Map.of("send", "submit = FAILURE", "status", "failed", "rows",
                "01 compensate=prepared action=succeed", "calls", "02 action, 01 action");
        assertThat(right.expected()).containsOnlyKeys(others.keySet());
        others.forEach((field, other) -> {
            Map<String, String> wrong = new LinkedHashMap<>(right.expected());
            wrong.put(field, other);
            assertThatThrownBy(() -> compare(wrong, right)).as(field).isInstanceOf(AssertionError.class)
                    .hasMessageContaining(other);
        });
    }

    @Test
    void everyDifferenceFromDtmIsDocumented() throws Exception {
        String manual = Files
                .readString(Path.of(System.getProperty("holdfast.root", "../.."), "docs/reference/dtm.md"));
        String differences = manual.substring(manual.indexOf("## Deliberate differences"));
        assertThat(SCENARIOS).hasSizeGreaterThanOrEqualTo(118).extracting(DtmScenario::difference)
                .allSatisfy(subject -> assertThat(differences).contains("\n| " + subject));
    }
}
