package io.holdfast.tests.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.api.Action;
import io.holdfast.api.Branch;
import io.holdfast.api.Compensate;
import io.holdfast.api.NoTransactionException;
import io.holdfast.api.OngoingException;
import io.holdfast.api.RejectedException;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Workflow;
import io.holdfast.components.FreePort;
import io.holdfast.fence.Fence;
import io.holdfast.tests.process.ApiWire;
import io.holdfast.tests.process.Cli;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.ServerProcess;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** Waiting workflows on a server. */
class SignalsIT {

    private static final int WORKFLOWS = Integer.getInteger("holdfast.workflows", 100_000);
    private static final int CALLERS = 16;
    private static final Duration LIMIT = Duration.ofMinutes(20);
    /** Longer than the backoff of any retry so far. */
    private static final long QUIET_MILLIS = 15_000;

    @Branch("approval")
    interface Approval {
        @Action
        String ask(int number);

        @Compensate
        void withdraw(int number);
    }

    private final AtomicInteger calls = new AtomicInteger();
    private final AtomicInteger waits = new AtomicInteger();
    private final AtomicInteger connections = new AtomicInteger();
    private ServerProcess server;
    private Holdfast holdfast;
    private Approval approval;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        server = ServerProcess.start(directory.resolve("data"), FreePort.choose());
        server.awaitListening();
        holdfast = Holdfast.connect(Map.of("holdfast.server", server.url()));
        approval = holdfast.register(Approval.class, new Approval() {
            @Override
            public String ask(int number) {
                calls.incrementAndGet();
                try {
                    return number < 0
                            ? Workflow.await("answer", Duration.class, Duration.ofDays(1)).orElseThrow().toString()
                            : Workflow.await("answer", String.class, Duration.ofDays(1)).orElseThrow();
                } catch (OngoingException suspended) {
                    waits.incrementAndGet();
                    throw suspended;
                }
            }

            @Override
            public void withdraw(int number) {
                // It has no effect.
            }
        }, Fence.steps(new DelegatingDataSource(EmbeddedShop.pool("jdbc:h2:mem:" + UUID.randomUUID())) {
            @Override
            public Connection getConnection() throws SQLException {
                connections.incrementAndGet();
                return super.getConnection();
            }
        }));
    }

    @AfterEach
    void stop() {
        holdfast.close();
        server.close();
    }

    @Test
    void eachInterfaceSignalsAWorkflow(@TempDir Path directory) throws Exception {
        Cli cli = new Cli(directory);
        try (ApiWire api = new ApiWire(server.url())) {
            for (String gid : new String[]{"sdk", "rest", "cli"}) {
                holdfast.saga().gid(gid).then(approval::ask, 1).start();
                Eventually.holds(gid + " waits", LIMIT, () -> api.transaction(gid).has("waits"));
            }
            assertThat(api.transaction("cli").path("whyStuck").asText()).contains("waiting for signal answer until");

            holdfast.signal("sdk", "answer", "by sdk", "1");
            assertThat(api.post("transactions/rest/signals", """
                    {"name": "answer", "id": "1", "payload": "by rest"}""").status()).isEqualTo(200);
            assertThat(cli.run("tx", "signal", "cli", "answer", "\"by cli\"", "--server", server.url()).exitCode())
                    .isZero();

            for (String gid : new String[]{"sdk", "rest", "cli"}) {
                assertThat(holdfast.result(gid, String.class, LIMIT).get()).isEqualTo("by " + gid);
                assertThat(api.transaction(gid).at("/signals/0/received").asBoolean()).isTrue();
            }
            holdfast.signal("sdk", "answer", "by sdk", "1");
            assertThatThrownBy(() -> holdfast.signal("sdk", "answer", "late"))
                    .isInstanceOfSatisfying(RejectedException.class, e -> assertThat(e.code()).isEqualTo("too_late"));
            assertThatThrownBy(() -> holdfast.signal("nobody", "answer", 1)).isInstanceOf(NoTransactionException.class);
            assertThat(api.post("transactions/rest/signals", """
                    {"name": "answer", "id": "2"}""").json().path("code").asText()).isEqualTo("too_late");
        }
    }

    @Test
    void detailsShowNeitherTheValueOfASignalNorAListenerAsBusinessWork() throws Exception {
        holdfast.listen("answers", event -> calls.incrementAndGet(), Fence.none());
        String gid = holdfast.saga().then(approval::ask, -1).onOutcome("answers", "1").start();
        holdfast.signal(gid, "answer", "card 4111");

        try (ApiWire api = new ApiWire(server.url())) {
            Eventually.holds("the workflow fails", LIMIT,
                    () -> api.transaction(gid).toString().contains("not a valid"));
            JsonNode details = api.transaction(gid);
            assertThat(details.toString()).doesNotContain("card 4111");
            assertThat(details.path("held") + " " + details.at("/consequences/cancel")).doesNotContain("outcome.");
        }
    }

    @Test
    @Tag("nightly")
    void waitingWorkflowsCauseNoCallsAndNeedLittleHeap() throws Exception {
        int first = WORKFLOWS / 5;
        startWaiting(0, first);
        long heapBefore = liveHeap();
        startWaiting(first, WORKFLOWS);
        long bytes = (liveHeap() - heapBefore) / (WORKFLOWS - first);

        int callsBefore = calls.get();
        int connectionsBefore = connections.get();
        Eventually.pass(QUIET_MILLIS);

        System.out.println("WAITING: " + WORKFLOWS + " workflows, " + callsBefore + " calls, " + bytes + " bytes each");
        assertThat(calls).hasValue(callsBefore);
        assertThat(connections).hasValue(connectionsBefore);
        assertThat(bytes).isLessThan(1_000);
        holdfast.signal("w0", "answer", "yes");
        assertThat(holdfast.result("w0", String.class, LIMIT).get()).isEqualTo("yes");
    }

    private void startWaiting(int from, int below) throws Exception {
        try (ExecutorService callers = Executors.newFixedThreadPool(CALLERS)) {
            IntStream.range(from, below).forEach(number -> callers
                    .execute(() -> holdfast.saga().gid("w" + number).then(approval::ask, number).start()));
        }
        Eventually.holds(below + " workflows wait", LIMIT, () -> waits.get() >= below);
    }

    private long liveHeap() throws Exception {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        Process histogram = new ProcessBuilder(jcmd, Long.toString(server.pid()), "GC.class_histogram").start();
        List<String> lines = histogram.inputReader().readAllLines();
        // The collector puts fillers into gaps that it does not compact.
        return lines.stream().filter(line -> line.matches(" *\\d+:.+") && !line.contains("jdk.internal.vm.Filler"))
                .mapToLong(line -> Long.parseLong(line.strip().split(" +")[2])).sum();
    }
}
