package io.holdfast.dtm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.core.Core;
import io.holdfast.core.Transaction;
import io.holdfast.node.testing.TestServer;
import io.holdfast.protocol.Answers;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DtmOutcomesTest {

    private final TestServer server = TestServer.ready();
    private final Core core = server.coordinator.runsCore();
    private final ObjectNode request = Answers.object();
    private final ObjectNode outcome = request.putArray("transactions").addObject().put("gid", "g")
            .put("trans_type", "workflow").put("status", "succeed");

    @AfterEach
    void stop() {
        server.close();
    }

    private String post(String path, Object body) {
        return server.send(server.request("/api/" + path).header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(body.toString()))).text();
    }

    private String copy() {
        return post("v1/migration/outcomes", request);
    }

    private String retry(String endpoint, String type) {
        ObjectNode retry = Answers.object().put("gid", "g").put("trans_type", type).put("custom_data",
                "{\"name\":\"order\"}");
        retry.putArray("steps").addObject().put("action", "http://127.0.0.1:1/pay");
        retry.putArray("payloads").add("{}");
        return post("dtmsvr/" + endpoint, retry);
    }

    @ParameterizedTest
    @CsvSource({"saga, submit, succeed", "saga, submit, failed", "tcc, prepare, succeed", "tcc, prepare, failed",
            "xa, prepare, succeed",
            "msg, submit, succeed", "msg, prepare, succeed", "msg, submit, failed"})
    void retryGetsTheOutcomeAndDoesNotRun(String type, String endpoint, String status) {
        outcome.put("trans_type", type).put("status", status);

        assertThat(copy()).contains("\"copied\":1");
        assertThat(copy()).contains("\"copied\":0", "\"conflicts\":[]");
        assertThat(retry(endpoint, type)).contains("current status '" + status + "'").doesNotContain("trans type");
        assertThat(Objects.requireNonNull(core.find("g")).branches()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{\"name\":\"order\"}", "{\"name\":\"ord"})
    void workflowKeepsItsResult(String customData) {
        outcome.put("result", "NDI=").put("custom_data", customData);
        copy();

        assertThat(retry("prepareWorkflow", "workflow")).contains("\"status\":\"succeed\"", "NDI=");
    }

    private void takeOverOldWorkflow() {
        ObjectNode takeover = Answers.object().put("source_time", "2026-01-01T00:00:00Z");
        takeover.set("transaction", outcome.deepCopy().put("status", "prepared").put("protocol", "http")
                .put("create_time", "2020-01-01T00:00:00Z").put("custom_data", "{\"name\":\"order\"}"));
        assertThat(post("v1/migration/import", takeover)).contains("SUCCESS");
    }

    @Test
    void oldWorkflowDoesNotReturnItsResultForAnotherInput() {
        takeOverOldWorkflow();
        outcome.putObject("req_extra").put("status", "succeed").put("result", "NDI=");
        post("dtmsvr/submit", outcome);

        assertThat(retry("prepareWorkflow", "workflow")).contains("NDI=");
        assertThat(post("dtmsvr/prepareWorkflow", outcome.put("custom_data", "{\"name\":\"order\",\"data\":\"Mg==\"}")))
                .contains("is taken").doesNotContain("NDI=");
    }

    @Test
    void transactionThatWasTakenOverIsUntouched() {
        takeOverOldWorkflow();
        Transaction before = core.find("g");
        outcome.put("status", "failed");

        assertThat(copy()).contains("\"kept\":[\"g\"]");
        assertThat(core.find("g")).isNotNull().isSameAs(before);
    }

    @Test
    void dryRunsAndExpiredOrUnfinishedTransactionsRecordNothing() {
        request.put("dry_run", true);
        assertThat(copy()).contains("\"copied\":1");
        request.put("dry_run", false);
        outcome.put("age_seconds", 46 * 86_400);
        assertThat(copy()).contains("\"copied\":0");
        outcome.put("age_seconds", 0).put("status", "submitted");
        assertThat(copy()).contains("transactions.status");

        assertThat(core.find("g")).isNull();
    }

    @ParameterizedTest
    @CsvSource({"status, failed", "trans_type, tcc", "result, NDI=", "create_time, 2026-01-01T00:00:00Z"})
    void otherOutcomeOfACopiedGidIsAConflict(String field, String value) {
        copy();
        outcome.put(field, value);

        assertThat(copy()).contains("\"conflicts\":[\"g\"]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"succeed", "failed"})
    void gidThatAlsoRanHereIsAConflict(String status) {
        retry("submit", "saga");
        outcome.put("status", status);

        assertThat(copy()).contains("\"conflicts\":[\"g\"]");
    }

    @Test
    void gidIsCopiedWithoutItsPadding() {
        outcome.put("gid", "g ").put("trans_type", "xa");
        copy();

        assertThat(retry("prepare", "xa")).contains("current status 'succeed'");
    }
}
