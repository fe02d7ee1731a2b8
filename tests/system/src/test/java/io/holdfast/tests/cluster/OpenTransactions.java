package io.holdfast.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.tests.process.DtmWire;
import io.holdfast.tests.process.DtmWire.Answer;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.Participant;
import io.holdfast.tests.process.Reach;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Opens rounds of unfinished transactions of every kind over dtm's API, and completes them later. The participant holds back each round until
 * then, and its record of the calls is the evidence. Thread-safe for different rounds.
 */
final class OpenTransactions implements AutoCloseable {

    private static final Duration LIMIT = Duration.ofSeconds(120);
    private static final int DELAY_SECONDS = 20;
    private static final String INPUT = "{\"name\":\"order\",\"data\":\"NDI=\"}";

    private final DtmWire wire;
    private final boolean hasAllKinds;
    private final Set<String> released = ConcurrentHashMap.newKeySet();
    private final Map<String, List<String>> calls = new ConcurrentHashMap<>();
    private final Map<String, Long> dueMillis = new ConcurrentHashMap<>();
    private final List<String> early = new CopyOnWriteArrayList<>();
    private final Participant participant = new Participant(0, this::respond);

    OpenTransactions(List<String> servers) throws Exception {
        wire = new DtmWire(Reach.of(servers));
        // The first baseline has only TCC and Saga, and no topics.
        hasAllKinds = wire.get("scanKV").status() != 404;
        for (String subscriber : hasAllKinds ? List.of("/a", "/b") : List.<String>of()) {
            Eventually.holds("the subscription", LIMIT,
                    () -> wire.get("subscribe?topic=paid&url=" + participant.url() + subscriber).isSuccess());
        }
    }

    private int respond(Participant.Call call) {
        if (call.op().equals("action") && System.currentTimeMillis() < dueMillis.getOrDefault(call.gid(), 0L)) {
            early.add(call.gid());
        }
        if (!released.contains(call.gid().substring(0, call.gid().indexOf('-')))) {
            return 425;
        }
        calls(call.gid()).add((call.branchId() + " " + call.op() + " " + call.body()).strip());
        return call.gid().endsWith("-rolledBack") ? 409 : 200;
    }

    void open(String round) throws Exception {
        post("submit", steps(round + "-saga", "saga", participant.url(), participant.url()));
        for (String type : decidedByCaller()) {
            post("prepare", DtmWire.transaction(round + "-" + type, type).put("timeout_to_fail", 3_600));
            post("registerBranch", DtmWire.branch(round + "-" + type, "01", participant.url()).put("trans_type", type)
                    .put("url", participant.url()).put("data", ""));
        }
        if (hasAllKinds) {
            post("submit", steps(round + "-ordered", "msg", participant.url(), participant.url()));
            post("prepare", topic(round));
            post("prepare", message(round + "-committed"));
            post("prepare", message(round + "-rolledBack"));
            post("submit", delayed(round + "-delayed"));
            post("prepare", delayed(round + "-preparedAndDelayed"));
            post("prepareWorkflow", workflow(round));
            post("registerBranch", step(round, "01"));
        }
    }

    void complete(String round) throws Exception {
        for (String type : decidedByCaller()) {
            post("submit", DtmWire.transaction(round + "-" + type, type));
        }
        released.add(round);
        if (hasAllKinds) {
            post("submit", topic(round));
            Eventually.holds("the workflow is resumed", LIMIT, () -> !calls(round + "-workflow").isEmpty());
            assertThat(post("prepareWorkflow", workflow(round)).path("progresses").findValuesAsText("bin_data"))
                    .containsExactly("MDE=");
            post("registerBranch", step(round, "02"));
            post("submit",
                    workflow(round).set("req_extra", DtmWire.object().put("status", "succeed").put("result", "b2s=")));
        }
    }

    void verify(String round) throws Exception {
        assertThat(finished(round + "-saga", "succeed")).containsExactly("01 action 1", "02 action 2");
        assertThat(finished(round + "-tcc", "succeed")).containsExactly("01 confirm");
        if (hasAllKinds) {
            assertThat(finished(round + "-xa", "succeed")).containsExactly("01 commit");
            assertThat(finished(round + "-ordered", "succeed")).containsExactly("01 action 1", "02 action 2");
            assertThat(finished(round + "-topic", "succeed")).containsExactlyInAnyOrder("01-01 action 1",
                    "01-02 action 1");
            assertThat(finished(round + "-committed", "succeed")).containsExactly("00 msg", "01 action 1");
            assertThat(finished(round + "-rolledBack", "failed")).containsExactly("00 msg");
            assertThat(finished(round + "-delayed", "succeed")).containsExactly("01 action 1");
            assertThat(finished(round + "-preparedAndDelayed", "succeed")).containsExactly("00 msg", "01 action 1");
            assertThat(finished(round + "-workflow", "succeed")).containsExactly("00 order 42");
            JsonNode workflow = post("prepareWorkflow", workflow(round));
            assertThat(workflow.path("transaction").path("result").asText()).isEqualTo("b2s=");
            assertThat(workflow.path("progresses").findValuesAsText("branch_id")).containsExactly("01", "02");
            assertThat(early).as("delivered before the delay").isEmpty();
        }
    }

    private List<String> decidedByCaller() {
        return hasAllKinds ? List.of("tcc", "xa") : List.of("tcc");
    }

    private List<String> finished(String gid, String status) throws Exception {
        Eventually.holds(gid + " is " + status, LIMIT,
                () -> wire.get("query?gid=" + gid).json().at("/transaction/status").asText().equals(status));
        return calls(gid).stream().distinct().toList();
    }

    private List<String> calls(String gid) {
        return calls.computeIfAbsent(gid, key -> new CopyOnWriteArrayList<>());
    }

    private ObjectNode steps(String gid, String type, String... actions) {
        ObjectNode body = DtmWire.transaction(gid, type).put("query_prepared", participant.url()).put("timeout_to_fail",
                3_600);
        for (int i = 0; i < actions.length; i++) {
            body.withArray("steps").addObject().put("action", actions[i]);
            body.withArray("payloads").add(Integer.toString(i + 1));
        }
        return body;
    }

    private ObjectNode topic(String round) {
        return steps(round + "-topic", "msg", "topic://paid");
    }

    private ObjectNode message(String gid) {
        return steps(gid, "msg", participant.url()).put("timeout_to_fail", 1);
    }

    private ObjectNode delayed(String gid) {
        dueMillis.put(gid, System.currentTimeMillis() + DELAY_SECONDS * 1_000L);
        return message(gid).put("custom_data", "{\"delay\":" + DELAY_SECONDS + "}");
    }

    private ObjectNode workflow(String round) {
        return steps(round + "-workflow", "workflow").put("custom_data", INPUT);
    }

    private static ObjectNode step(String round, String id) {
        return DtmWire.object().put("gid", round + "-workflow").put("trans_type", "workflow").put("branch_id", id)
                .put("op", "action").put("status", "succeed").put("data", id);
    }

    /** Retries while the cluster is unavailable. Any other error fails the test. */
    private JsonNode post(String endpoint, ObjectNode body) throws Exception {
        List<Answer> responses = new ArrayList<>();
        Eventually.holds(endpoint + " " + body, LIMIT, () -> {
            try {
                responses.add(wire.post(endpoint, body));
                return responses.getLast().status() <= 500;
            } catch (IOException e) {
                return false;
            }
        });
        // A retried step may have been recorded by the attempt whose response was lost.
        if (!responses.getLast().body().contains("is already recorded")) {
            assertThat(responses.getLast().status()).as("%s %s: %s", endpoint, body, responses.getLast())
                    .isEqualTo(200);
        }
        return responses.getLast().json();
    }

    @Override
    public void close() {
        wire.close();
        participant.close();
    }
}
