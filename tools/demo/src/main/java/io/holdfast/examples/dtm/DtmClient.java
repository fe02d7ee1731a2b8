package io.holdfast.examples.dtm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.examples.rest.CoordinatorNodes;
import io.holdfast.examples.rest.Reply;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;

/**
 * A client of dtm's HTTP wire: one request, one answer, no retries. Thread-safe.
 *
 * <p>Source: the HTTP interface of dtm v1.19. A request that the server answers with anything but 200 or 409 is
 * {@linkplain CoordinatorAnswer.Unknown unknown}, and so is one that it does not answer.
 */
public final class DtmClient {
    /** Sent with every transaction: how many seconds the coordinator waits for the answer of a participant. */
    private static final int CALL_SECONDS = 3;
    /** Sent with every transaction: the seconds before a retry. dtm's default of ten is too long for a demo. */
    private static final int RETRY_SECONDS = 1;
    private static final long POLL_MILLIS = 50;
    private static final int OK = 200;
    private static final int CONFLICT = 409;
    private static final int UNAVAILABLE = 503;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http;
    private final CoordinatorNodes nodes;
    private final Duration answerWait;

    /**
     * @param nodes      the addresses of the coordinator
     * @param answerWait the longest wait for an answer
     */
    public DtmClient(HttpClient http, CoordinatorNodes nodes, Duration answerWait) {
        this.http = http;
        this.nodes = nodes;
        this.answerWait = answerWait;
    }

    /** Submits a Saga. A success means that it is durable, not that it has run. */
    public CoordinatorAnswer submitSaga(String gid, List<SagaStep> steps) throws InterruptedException {
        ObjectNode body = transaction(gid, "saga");
        for (SagaStep step : steps) {
            body.withArray("steps").addObject().put("action", step.action().toString()).put("compensate",
                    step.compensate().toString());
            body.withArray("payloads").add(step.payload());
        }
        return post("submit", body);
    }

    /** Asks for the state of a transaction until it has ended, for a limited time. */
    public Reply await(String gid, Duration atMost) throws InterruptedException {
        long giveUpAtNanos = System.nanoTime() + atMost.toNanos();
        Reply reply = query(gid);
        while (!(reply instanceof Reply.State state && state.isFinished()) && System.nanoTime() - giveUpAtNanos < 0) {
            Thread.sleep(POLL_MILLIS);
            reply = query(gid);
        }
        return reply;
    }

    private Reply query(String gid) throws InterruptedException {
        HttpRequest request = nodes.credentials()
                .authorize(HttpRequest.newBuilder(nodes.current().resolve("/api/dtmsvr/query?gid=" + gid)), gid)
                .timeout(answerWait).build();
        try {
            JsonNode transaction = JSON.readTree(http.send(request, HttpResponse.BodyHandlers.ofString()).body())
                    .path("transaction");
            String reason = transaction.path("rollback_reason").asText("");
            return switch (transaction.path("status").asText("")) {
                case "succeed" -> new Reply.State("CONFIRMED", "", true);
                case "failed" -> new Reply.State("CANCELLED", reason, true);
                case "aborting" -> new Reply.State("COMPENSATING", reason, false);
                case "" -> new Reply.Missing();
                default -> new Reply.State("RUNNING", "", false);
            };
        } catch (IOException e) {
            return new Reply.Unknown(e.toString());
        }
    }

    private CoordinatorAnswer post(String operation, ObjectNode body) throws InterruptedException {
        URI node = nodes.current();
        HttpRequest request = nodes.credentials()
                .authorize(HttpRequest.newBuilder(node.resolve("/api/dtmsvr/" + operation)), body.path("gid").asText())
                .timeout(answerWait)
                .header("Content-Type", "application/json").POST(HttpRequest.BodyPublishers.ofString(body.toString()))
                .build();
        try {
            HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() == UNAVAILABLE) {
                nodes.failed(node);
            }
            return switch (response.statusCode()) {
                case OK -> new CoordinatorAnswer.Done();
                case CONFLICT -> new CoordinatorAnswer.Refused(response.body());
                default -> new CoordinatorAnswer.Unknown(describe(response));
            };
        } catch (IOException e) {
            nodes.failed(node);
            return new CoordinatorAnswer.Unknown(e.toString());
        }
    }

    private static ObjectNode transaction(String gid, String mode) {
        return JSON.createObjectNode().put("gid", gid).put("trans_type", mode).put("request_timeout", CALL_SECONDS)
                .put("retry_interval", RETRY_SECONDS);
    }

    private static String describe(HttpResponse<String> response) {
        return "status " + response.statusCode() + " " + response.body();
    }
}
