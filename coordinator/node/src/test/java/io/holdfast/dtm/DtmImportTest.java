package io.holdfast.dtm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.api.Operation;
import io.holdfast.api.State;
import io.holdfast.core.Attributes;
import io.holdfast.core.Branch;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Command;
import io.holdfast.core.Core;
import io.holdfast.core.Entry;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import io.holdfast.core.WorkflowStep;
import io.holdfast.node.testing.TestServer;
import io.holdfast.node.testing.TestServer.Answer;
import io.holdfast.protocol.Answers;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Imports into a real core. Every transaction is 200 seconds old. */
class DtmImportTest {

    private static final String SHOP = "http://127.0.0.1:1/";
    private static final byte[] BINARY = {(byte) 0xff, 0, (byte) 0x80};

    private final TestServer server = TestServer.ready();
    private final Core core = server.coordinator.runsCore();
    private final ObjectNode request = Answers.object().put("source_time", "2026-01-01T00:03:20Z");
    private final ObjectNode transaction = request.putObject("transaction").put("gid", "g").put("trans_type", "saga")
            .put("status", "submitted").put("protocol", "http").put("create_time", "2026-01-01T08:00:00+08:00");
    private final ArrayNode rows = request.putArray("branches");

    @AfterEach
    void stop() {
        server.close();
    }

    private ObjectNode row(String id, String operation, String status) {
        return rows.addObject().put("branch_id", id).put("op", operation).put("status", status).put("url",
                SHOP + operation);
    }

    private List<ObjectNode> step(String id, String action, String compensation) {
        return List.of(row(id, "compensate", compensation), row(id, "action", action));
    }

    private Answer post(String endpoint, Object body) {
        return server.send(server.request("/api/v1/migration/" + endpoint).header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(body.toString())));
    }

    private Transaction imported() {
        assertThat(post("import", request).text()).contains("SUCCESS");
        return stored();
    }

    private Transaction stored() {
        return Objects.requireNonNull(core.find("g"));
    }

    /** Acknowledges all calls, and returns the branch ids of each round. */
    private List<String> rounds(Operation operation) {
        List<String> rounds = new ArrayList<>();
        while (stored().state().operation() == operation) {
            List<Branch> branches = stored().branches();
            List<Branch> pending = branches.stream()
                    .filter(branch -> branch.progress(operation) == Branch.Progress.OWED).toList();
            assertThat(pending).isNotEmpty();
            rounds.add(pending.stream().map(Branch::branchId).collect(Collectors.joining("+")));
            pending.forEach(branch -> server.coordinator.step(core,
                    new Command.Answered("g", branches.indexOf(branch), operation, true, false, "")));
        }
        return rounds;
    }

    @Test
    void runningSagaKeepsItsTermsAndOnlyItsRemainingTime() {
        transaction.put("options",
                "{\"timeout_to_fail\":230,\"retry_limit\":5,\"request_timeout\":7,\"retry_interval\":9,\"branch_headers\":{\"X-Shop\":\"own\"}}")
                .put("retry_count", 2).put("ext_data", "{\"headers\":{\"x-shop\":\"passed\",\"X-User\":\"u\"}}")
                .put("custom_data", "{\"own\":0.10}");
        step("01", "prepared", "prepared").forEach(row -> row.put("bin_data", BINARY));

        Transaction saga = imported();

        assertThat(saga.terms().policy()).isEqualTo(new CallPolicy(7_000, 9_000, 300_000, 9_000, 5));
        assertThat(saga.failedAttempts()).isEqualTo(2);
        assertThat(saga.terms().callHeaders()).containsExactly(new Attributes.Header("X-Shop", "own"),
                new Attributes.Header("X-User", "u"));
        assertThat(saga.terms().attributes().customData()).isEqualTo("{\"own\":0.10}");
        assertThat(saga.branches().getFirst().hasPayload(Payload.of(BINARY))).isTrue();
        assertThat(saga.terms().deadlineAtMillis()).isEqualTo(30_000);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"{} | 02 01", "{\"concurrent\":true} | 01+02+03",
            "{\"concurrent\":true,\"orders\":{\"2\":[0]}} | 02+03 01",
            "{\"concurrent\":true,\"orders\":{\"2\":[1]}} | 01+02"})
    void expiredSagaCompensatesEveryStepThatMayHaveRun(String customData, String expected) {
        transaction.put("custom_data", customData).put("timeout_to_fail", 150);
        step("01", "succeed", "prepared");
        step("02", "prepared", "prepared");
        step("03", "prepared", "prepared");

        assertThat(imported().reason()).isEqualTo("Timeout after 150 seconds");
        assertThat(String.join(" ", rounds(Operation.COMPENSATE))).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"failed", "succeed", "prepared"})
    void rollbackContinuesWithItsReason(String lastAction) {
        transaction.put("status", "aborting").put("rollback_reason", "no funds");
        step("01", "succeed", "prepared");
        step("02", lastAction, "succeed");

        assertThat(imported().reason()).isEqualTo("no funds");
        assertThat(rounds(Operation.COMPENSATE)).containsExactly("01");
        assertThat(stored().state()).isEqualTo(State.CANCELLED);
    }

    @ParameterizedTest
    @CsvSource({"tcc, confirm, cancel, submitted, CONFIRM, c a b", "tcc, confirm, cancel, aborting, CANCEL, c a b",
            "xa, commit, rollback, submitted, CONFIRM, b a c", "xa, commit, rollback, aborting, CANCEL, b a c"})
    void secondPhaseKeepsTheOrderOfDtm(String type, String forward, String backward, String status, Operation operation,
            String expected) {
        transaction.put("trans_type", type).put("status", status);
        for (String id : List.of("b", "a", "c", "c")) {
            row(id, backward, "prepared");
            row(id, forward, "prepared");
        }

        assertThat(imported().kind().wireName()).isEqualTo(type);
        assertThat(String.join(" ", rounds(operation))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"json-rpc, http://127.0.0.1:1/?method=m, jsonrpc://127.0.0.1:1/?method=m",
            "http, http://127.0.0.1:1/?method=m, http://127.0.0.1:1/?method=m",
            "grpc, 127.0.0.1:1/p.S/M, grpc://127.0.0.1:1/p.S/M"})
    void participantKeepsItsProtocol(String protocol, String url, String expected) {
        transaction.put("protocol", protocol);
        step("01", "prepared", "prepared").forEach(row -> row.put("url", url).put("bin_data", "e30="));

        assertThat(imported().branches().getFirst().forwardUrl()).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"prepared", "submitted"})
    void messageKeepsItsSubscribersAndDueTimeAndAcceptsASubmit(String status) {
        transaction.put("trans_type", "msg").put("status", status).put("custom_data", "{\"delay\":500}")
                .put("query_prepared", SHOP);
        row("01-01", "action", "prepared");
        row("01-02", "action", "prepared");

        assertThat(imported().isPrepared()).isEqualTo(status.equals("prepared"));
        assertThat(Objects.requireNonNull(stored().callback()).url()).isEqualTo(SHOP);
        assertThat(server.dtm("submit", transaction.toString()).text()).contains("SUCCESS");
        assertThat(stored().terms().dueWallMillis()).isEqualTo(core.wallMillis() + 300_000);
        assertThat(rounds(Operation.CONFIRM)).containsExactly("01-01", "01-02");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void waitResultComesFromTheCallerAndNotFromARetryOfDtm(boolean waits) {
        transaction.put("wait_result", true).put("options", waits ? "{\"wait_result\":true}" : "");

        assertThat(imported().terms().attributes().waitResult()).isEqualTo(waits);
    }

    @Test
    void workflowKeepsItsSteps() {
        transaction.put("trans_type", "workflow").put("status", "prepared").put("query_prepared", SHOP)
                .put("custom_data", "{\"name\":\"order\"}");
        row("01", "action", "succeed").put("bin_data", BINARY);
        row("02", "action", "failed");

        assertThat(imported().branches()).extracting(Branch::step).containsExactly(
                new WorkflowStep("01", WorkflowStep.Phase.ACTION, true),
                new WorkflowStep("02", WorkflowStep.Phase.ACTION, false));
        assertThat(stored().branches().getFirst().hasPayload(Payload.of(BINARY))).isTrue();
        assertThat(stored().isPrepared()).isTrue();
    }

    @Test
    void repeatedImportAndSubmitChangeNothing() {
        step("01", "succeed", "prepared");
        step("02", "prepared", "prepared");
        Transaction first = imported();
        ArrayNode steps = transaction.putArray("steps");
        steps.add(steps.addObject().put("action", SHOP + "action").put("compensate", SHOP + "compensate"));

        assertThat(server.dtm("submit", transaction.toString()).text()).contains("SUCCESS");
        assertThat(imported()).isEqualTo(first);
        assertThat(rounds(Operation.ACTION)).containsExactly("02");
    }

    @Test
    void dryRunLogsNothingAndFindsAGidConflict() {
        request.put("dry_run", true);
        assertThat(post("import", request).status()).isEqualTo(200);
        assertThat(core.find("g")).isNull();

        server.dtm("submit", transaction.toString());
        assertThat(post("import", request).message()).contains("belongs to another transaction");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"tenant | t | tenant", "options | {\"priority\":1} | options.priority",
            "options | {\"branch_he | not valid JSON", "ext_data | {\"x\":1} | ext_data.x",
            "protocol | thrift | thrift", "status | prepared | status", "status | submitted | contradicts",
            "create_time | never | create_time", "trans_type | tcc | unexpected operation"})
    void dryRunRejectsWhatCannotBePreserved(String field, String value, String message) {
        request.put("dry_run", true);
        transaction.put("status", "aborting").put(field, value);
        step("01", "failed", "prepared");

        assertThat(post("import", request).message()).contains(message);
    }

    @Test
    void addressCheckAndDryRunRejectAnUnsupportedAddress() {
        String url = "ftp://127.0.0.1:1/a";
        transaction.put("protocol", "grpc");
        step("01", "prepared", "prepared").getFirst().put("url", url);

        assertThat(post("import", request.put("dry_run", true)).status()).isEqualTo(400);
        assertThat(post("addresses", "{\"addresses\":[\"" + url + "\",\"127.0.0.1:1/p.S/M\"]}").text()).contains(url)
                .doesNotContain("p.S/M");
    }

    @Test
    void earlierRulesRejectAnImport() {
        imported();
        Core earlier = new Core();

        assertThat(earlier.step(new Entry(1, 0, 1, List.of(server.coordinator.commands().getLast()))).replies())
                .singleElement().isInstanceOf(Reply.Refused.class);
    }
}
