package io.holdfast.tests.dtm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.components.FreePort;
import io.holdfast.testkit.component.MariaDbServer;
import io.holdfast.tests.process.DtmWire;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.Participant;
import io.holdfast.tests.process.Reach;
import io.holdfast.tests.process.ServerGroup;
import io.holdfast.tests.process.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Workflows of five steps with dtm's client for Go, unmodified, while the server and the process of the client are killed in turn. Behind the
 * client's barrier each effect happens once. {@code holdfast.workflows} and {@code holdfast.kills} (of each process) set the size.
 */
@Tag("nightly")
class DtmWorkflowIT {

    private static final int WORKFLOWS = Integer.getInteger("holdfast.workflows", 100);
    private static final int KILLS = Integer.getInteger("holdfast.kills", 3);
    private static final int STEPS = 5;
    private static final Duration LIMIT = Duration.ofMinutes(3);

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path place;

    @ParameterizedTest
    @ValueSource(strings = {"http", "grpc"})
    void eachEffectHappensOnceWhicheverProcessDies(String protocol) throws Exception {
        MariaDbServer.require();
        ClientProgram program = new ClientProgram(place);
        program.buildGo("workflow", "workflow");
        try (MariaDbServer database = MariaDbServer.start();
                Connection connection = DriverManager.getConnection(database.url("a"));
                Statement sql = connection.createStatement();
                ServerProcess server = ServerProcess.start(place.resolve("data"), FreePort.choose());
                DtmWire dtm = new DtmWire(server.url())) {
            sql.execute("create database dtm_barrier");
            sql.execute(DtmDatabase.MARIADB.barrier);
            sql.execute("create table effect (gid varchar(128) not null, branch varchar(8) not null,"
                    + " op varchar(16) not null, key (gid))");
            server.awaitListening();
            List<String> command = new ArrayList<>(List.of("./workflow", protocol, server.url(),
                    Integer.toString(FreePort.choose()),
                    Integer.toString(URI.create(database.url("a").substring("jdbc:".length())).getPort())));
            Process client = start(command, Integer.toString(WORKFLOWS));
            try {
                for (int kill = 1; kill <= 2 * KILLS; kill++) {
                    int begun = kill * WORKFLOWS / (2 * KILLS + 1);
                    Eventually.holds(begun + " have begun", LIMIT, () -> Integer
                            .parseInt(rows(sql, "select count(distinct gid) from effect").getFirst()) >= begun);
                    if (kill % 2 == 0) {
                        server.sigkill();
                        server.startAgain();
                        server.awaitListening();
                    } else {
                        client.destroyForcibly().waitFor();
                        client = start(command, Integer.toString(WORKFLOWS));
                    }
                }
                Eventually.holds("all have ended", LIMIT,
                        () -> dtm.all("transType=workflow").size() == WORKFLOWS && dtm.unfinished().isEmpty());
            } finally {
                client.destroyForcibly().waitFor();
            }

            assertThat(rows(sql, "select concat(gid, ' ', branch, ' ', op) from effect"))
                    .containsExactlyInAnyOrderElementsOf(effects());
            for (JsonNode workflow : dtm.all("transType=workflow")) {
                int number = number(workflow.path("gid").asText());
                assertThat(workflow.path("status").asText()).as("%s", workflow)
                        .isEqualTo(isRefused(number) ? "failed" : "succeed");
                assertThat(workflow.path("result").asText()).as("%s", workflow).isEqualTo(isRefused(number)
                        ? ""
                        : Base64.getEncoder().encodeToString(result(number).getBytes(StandardCharsets.UTF_8)));
            }
            assertThat(again(program, command, "wf-2")).contains("wf-2: " + result(2) + ", <nil>");
            assertThat(again(program, command, "wf-3")).anyMatch(line -> line.matches("wf-3: , .*FAILURE.*"));
        }
    }

    /** What the leader knew beside the stored workflow is gone with it. */
    @Test
    void aNewLeaderLetsTheClientGoOn() throws Exception {
        List<String> runs = new CopyOnWriteArrayList<>();
        try (Participant client = new Participant(0, call -> {
            runs.add(call.gid() + " " + call.op());
            return 500;
        }); ServerGroup group = new ServerGroup(place, 3, ""); DtmWire dtm = new DtmWire(Reach.of(group.urls()))) {
            ObjectNode workflow = DtmWire.transaction("w", "workflow").put("query_prepared", client.url() + "/run")
                    .put("custom_data", "{\"name\":\"order\",\"data\":\"NDI=\"}");
            Eventually.holds("every node knows workflows", LIMIT,
                    () -> dtm.post("prepareWorkflow", workflow).status() == 200);
            ObjectNode step = DtmWire.object().put("gid", "w").put("trans_type", "workflow").put("branch_id", "01")
                    .put("op", "action").put("status", "succeed").put("data", "done");
            assertThat(dtm.post("registerBranch", step).isSuccess()).isTrue();

            group.get(group.awaitLeader()).sigkill();
            runs.clear();

            // One call of the leader before may still arrive.
            Eventually.holds("the client is called", LIMIT, () -> runs.size() > 1);
            assertThat(runs).containsOnly("w order");
            group.awaitLeader();
            JsonNode progress = dtm.post("prepareWorkflow", workflow).json().path("progresses");
            assertThat(progress).extracting(row -> row.path("bin_data").asText()).containsExactly("ZG9uZQ==");
            ObjectNode end = DtmWire.object().put("gid", "w").put("trans_type", "workflow");
            end.putObject("req_extra").put("status", "succeed");
            assertThat(dtm.post("submit", end).isSuccess()).isTrue();
            assertThat(dtm.status("w")).isEqualTo("succeed");
        }
    }

    private Process start(List<String> command, String last) throws IOException {
        Process started = with(command, last).directory(place.toFile()).redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(place.resolve("err").toFile()).start();
        ServerProcess.neverOutlives(started);
        return started;
    }

    /** An ended workflow is not run again: its client gets the end that is stored. */
    private static List<String> again(ClientProgram program, List<String> command, String gid) throws Exception {
        return program.run(with(command, gid));
    }

    private static ProcessBuilder with(List<String> command, String last) {
        List<String> all = new ArrayList<>(command);
        all.add(last);
        return new ProcessBuilder(all);
    }

    /** The last step of every fourth refuses, so the others are taken back. */
    private static boolean isRefused(int number) {
        return number % 4 == 3;
    }

    private static List<String> effects() {
        List<String> effects = new ArrayList<>();
        for (int number = 0; number < WORKFLOWS; number++) {
            for (int step = 1; step <= STEPS - (isRefused(number) ? 1 : 0); step++) {
                effects.add("wf-" + number + " 0" + step + " action");
                if (isRefused(number)) {
                    effects.add("wf-" + number + " 0" + step + " rollback");
                }
            }
        }
        return effects;
    }

    private static String result(int number) {
        return String.join(" ", IntStream.range(0, STEPS).mapToObj(step -> number + "." + step).toList());
    }

    private static int number(String gid) {
        return Integer.parseInt(gid.substring("wf-".length()));
    }

    private static List<String> rows(Statement sql, String query) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (ResultSet found = sql.executeQuery(query)) {
            while (found.next()) {
                rows.add(found.getString(1));
            }
        }
        return rows;
    }
}
