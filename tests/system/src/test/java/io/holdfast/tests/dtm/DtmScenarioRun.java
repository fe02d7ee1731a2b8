package io.holdfast.tests.dtm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.tests.process.DtmWire;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.Participant;
import io.holdfast.tests.process.Participant.Call;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;

/** Plays the client and the participants of {@link DtmScenario}s, and writes down what they see. Thread-safe. */
final class DtmScenarioRun implements AutoCloseable {

    private static final Duration LIMIT = Duration.ofSeconds(25);
    /** It waits for seconds before it tries again, and does so for one transaction after the other. */
    private static final Duration DTM_LIMIT = Duration.ofSeconds(120);
    private static final long POLL_MILLIS = 200;
    /** It reads changed topics every three seconds. */
    private static final long DTM_TOPIC_MILLIS = 3_500;
    private static final Set<String> TOPIC_VERBS = Set.of("subscribe", "unsubscribe", "deleteTopic");
    private static final String INPUT = "42";
    private static final String RESULT = "paid";

    /** More at once would delay each of them until its transaction has timed out. */
    private final Semaphore clients = new Semaphore(24, true);
    private final DtmWire wire;
    private final DtmCaller caller;
    private final Duration limit;
    /** dtm keeps the gids of earlier runs. */
    private final String run = Long.toString(System.currentTimeMillis(), 36);
    private final Map<String, Play> plays = new ConcurrentHashMap<>();
    private final Participant http;
    private final GrpcParticipant grpc;
    private final JsonRpcParticipant jsonRpc;
    private final boolean isDtm;

    /**
     * @param calls that participants have got so far
     * @param awaitingRepetition acknowledged XA calls, which Holdfast sends once more. The table does not list the repetition
     */
    private record Play(DtmScenario scenario, String gid, List<String> calls, Set<String> awaitingRepetition) {}

    DtmScenarioRun(DtmWire wire, DtmCaller caller, boolean isDtm) throws IOException {
        this.wire = wire;
        this.caller = caller;
        this.isDtm = isDtm;
        this.limit = isDtm ? DTM_LIMIT : LIMIT;
        this.http = new Participant(0, this::answer);
        this.grpc = new GrpcParticipant(this::answer);
        this.jsonRpc = new JsonRpcParticipant(this::answer);
    }

    private String gid(DtmScenario scenario) {
        // No gid begins with another one, because dtm mixes them up.
        return run + "-" + scenario.toString().replaceAll("[^a-z0-9]+", "-") + "-end";
    }

    private int answer(Call call) {
        Play play = plays.get(call.gid());
        if (play == null) {
            throw new AssertionError("a call for another gid: " + call);
        }
        String name = call.branchId() + " " + call.op();
        if (play.awaitingRepetition.remove(name)) {
            return 200;
        }
        List<String> answers = play.scenario.participants().getOrDefault(name, List.of("SUCCESS"));
        int before = (int) play.calls.stream().filter(one -> one.startsWith(name)).count();
        play.calls.add(name + wrong(play.scenario, call));
        String answer = answers.get(Math.min(before, answers.size() - 1));
        if (!isDtm && play.scenario.mode().equals("xa") && answer.equals("SUCCESS")) {
            play.awaitingRepetition.add(name);
        }
        return switch (answer) {
            case "SUCCESS" -> 200;
            case "FAILURE" -> 409;
            case "ONGOING" -> 425;
            case "ERROR" -> 500;
            default -> throw new IllegalArgumentException(answer);
        };
    }

    /** What a call has other than it should have; empty if all is right. */
    private static String wrong(DtmScenario scenario, Call call) {
        boolean isOfBranch = !call.branchId().equals("00");
        String body = isOfBranch && !scenario.mode().equals("xa") ? payload(scenario, call.branchId()) : "";
        boolean isRun = scenario.mode().equals("workflow");
        if (isRun) {
            body = scenario.protocol().equals(DtmCaller.GRPC) ? "\n\u0002" + INPUT : INPUT;
        }
        if (scenario.speaksJsonRpc() && body.isEmpty()) {
            body = "{}";
        }
        boolean isPost = !body.isEmpty() || scenario.mode().equals("xa") || scenario.protocol().equals(DtmCaller.GRPC);
        String op = scenario.mode().equals("xa") ? "phase2" : call.op();
        Call right = new Call(call.gid(), call.branchId(), call.op(),
                isRun ? "/workflow.Workflow/Execute" : path(call.branchId(), op), scenario.mode(),
                isPost ? "POST" : "GET", body);
        return call.equals(right) ? "" : " with " + call;
    }

    private static String payload(DtmScenario scenario, String branch) {
        String step = scenario.topic().isEmpty() ? branch : branch.replaceFirst("-.*", "");
        return scenario.hasPayloads() ? "{\"branch\":\"" + step + "\"}" : "";
    }

    private static String path(String branch, String op) {
        return "/shop.Branch" + branch.replace('-', '_') + "/" + op;
    }

    private String url(DtmScenario scenario, String path) {
        if (scenario.speaksJsonRpc()) {
            return jsonRpc.url(path);
        }
        return (scenario.protocol().equals(DtmCaller.GRPC) ? grpc.authority() : http.url()) + path;
    }

    /** Runs it until its end, and returns what the client saw, by field. */
    Map<String, String> seen(DtmScenario scenario) throws Exception {
        String gid = gid(scenario);
        Play play = new Play(scenario, gid, new CopyOnWriteArrayList<>(), ConcurrentHashMap.newKeySet());
        plays.put(gid, play);
        List<String> sent = new ArrayList<>();
        clients.acquire();
        try {
            for (String request : scenario.requests()) {
                sent.add(sent(play, request));
            }
        } finally {
            clients.release();
        }
        String status = scenario.expected().getOrDefault("status", "");
        String wanted = scenario.expected().getOrDefault("calls", "");
        int least = wanted.isEmpty() ? 0 : wanted.split(" & |, ", -1).length;
        await(() -> play.calls.size() >= least && wire.status(gid).equals(status));
        JsonNode query = wire.query(gid);
        Map<String, String> seen = new LinkedHashMap<>();
        seen.put("send", String.join("; ", sent));
        seen.put("status", query.path("transaction").path("status").asText("unknown"));
        seen.put("reason", ifWithin(scenario.expected().getOrDefault("reason", ""),
                query.path("transaction").path("rollback_reason").asText()));
        seen.put("rows", rows(scenario, query.path("branches")));
        return seen;
    }

    private void await(Eventually.Condition condition) throws Exception {
        long end = System.nanoTime() + limit.toNanos();
        while (!condition.holds() && System.nanoTime() < end) {
            Eventually.pass(POLL_MILLIS);
        }
    }

    private static String ifWithin(String expected, String seen) {
        return !expected.isEmpty() && seen.contains(expected) ? expected : seen;
    }

    /** The request with its answer, as the row writes it if it is the expected one. */
    private String sent(Play play, String request) throws Exception {
        DtmScenario scenario = play.scenario;
        String[] parts = request.split(" = ", 2);
        String[] words = parts[0].split(" ", -1);
        if (words[0].equals("await")) {
            String awaited = parts[0].substring("await ".length());
            await(() -> play.calls.contains(awaited) || wire.status(play.gid).equals(awaited));
            return request;
        }
        boolean isForTopic = TOPIC_VERBS.contains(words[0]);
        boolean isHttpOnly = isForOperators(words[0]) || isForTopic && !scenario.protocol().equals(DtmCaller.GRPC);
        String answer = caller.send(isHttpOnly ? DtmCaller.HTTP : scenario.protocol(), endpoint(scenario, words[0]),
                body(scenario, play.gid, words));
        if (isForTopic && isDtm) {
            Eventually.pass(DTM_TOPIC_MILLIS);
        }
        String expected = parts.length == 1 ? "SUCCESS" : parts[1];
        String word = expected.split(" ", -1)[0];
        boolean isExpected = answer.startsWith(word) && answer.contains(expected.substring(word.length()).strip());
        return isExpected ? request : parts[0] + " = " + answer;
    }

    private static boolean isForOperators(String verb) {
        return verb.equals("forceStop") || verb.equals("resetNextCronTime");
    }

    private static String endpoint(DtmScenario scenario, String verb) {
        return switch (verb) {
            case "register", "step" -> "registerBranch";
            case "end" -> "submit";
            case "prepare" -> scenario.mode().equals("workflow") ? "prepareWorkflow" : verb;
            default -> verb;
        };
    }

    private ObjectNode body(DtmScenario scenario, String gid, String... words) {
        int as = List.of(words).indexOf("as");
        String mode = as < 0 ? scenario.mode() : words[as + 1];
        ObjectNode body = DtmWire.object().put("gid", gid).put("trans_type", mode);
        switch (words[0]) {
            case "register" -> {
                String branch = words[1];
                body.put("branch_id", branch);
                if (mode.equals("xa")) {
                    body.put("url", url(scenario, path(branch, "phase2")));
                } else {
                    body.put("data", payload(scenario, branch)).put("confirm", url(scenario, path(branch, "confirm")))
                            .put("cancel", url(scenario, path(branch, "cancel")));
                }
            }
            case "subscribe", "unsubscribe" -> body.put("topic", gid).put("url", url(scenario,
                    path(words[1], "action")));
            case "deleteTopic" -> body.put("topic", gid);
            case "step" -> body.put("branch_id", words[1]).put("op", words[2]).put("status", words[3]).put("data",
                    RESULT).put("sync", "1");
            case "end" -> body.putObject("req_extra").put("status", words[1]).put("rollback_reason",
                    words[1].equals("failed") ? "no stock" : "");
            default -> {
                body.setAll(scenario.options());
                addSteps(scenario, mode, body);
            }
        }
        return body;
    }

    private void addSteps(DtmScenario scenario, String mode, ObjectNode body) {
        if (mode.equals("workflow")) {
            body.put("query_prepared", url(scenario, "/workflow.Workflow/Execute")).put("custom_data",
                    "{\"name\":\"order\",\"data\":\"NDI=\"}");
        } else if (mode.equals("saga") || mode.equals("msg")) {
            for (String branch : scenario.branches()) {
                ObjectNode step = body.withArray("steps").addObject().put("action", branch.equals(scenario.topic())
                        ? "topic://" + body.path("gid").asText()
                        : url(scenario, path(branch, "action")));
                if (mode.equals("saga")) {
                    step.put("compensate", url(scenario, path(branch, "compensate")));
                }
                body.withArray("payloads").add(payload(scenario, branch));
            }
            if (mode.equals("msg") && !body.has("query_prepared")) {
                body.put("query_prepared", url(scenario, path("00", "msg")));
            }
        }
    }

    /** One group for each branch, in the order of the rows. */
    private String rows(DtmScenario scenario, JsonNode branches) {
        StringBuilder rows = new StringBuilder();
        String last = "";
        for (JsonNode row : branches) {
            String branch = row.path("branch_id").asText();
            if (!branch.equals(last)) {
                rows.append(last.isEmpty() ? "" : ", ").append(branch);
                last = branch;
            }
            rows.append(' ').append(row.path("op").asText()).append('=').append(row.path("status").asText())
                    .append(wrong(scenario, row));
        }
        return rows.toString();
    }

    /** The address and the payload of a row, if they are not those that were registered. */
    private String wrong(DtmScenario scenario, JsonNode row) {
        String branch = row.path("branch_id").asText();
        boolean isStep = scenario.mode().equals("workflow");
        boolean isXa = scenario.mode().equals("xa");
        String url = isStep ? "" : url(scenario, path(branch, isXa ? "phase2" : row.path("op").asText()));
        String payload = isStep ? RESULT : isXa ? "" : payload(scenario, branch);
        String seenUrl = row.path("url").asText().replace("jsonrpc://", "http://").replace("grpc://", "");
        String seenPayload = new String(Base64.getDecoder().decode(row.path("bin_data").asText()),
                StandardCharsets.UTF_8);
        return seenUrl.equals(url) && seenPayload.equals(payload) ? "" : " with " + seenUrl + " " + seenPayload;
    }

    /** The calls so far, in groups as the row has them: within a group their order does not matter. */
    String calls(DtmScenario scenario) {
        Play play = plays.get(gid(scenario));
        List<String> seen = new ArrayList<>(play == null ? List.of() : play.calls);
        List<String> groups = new ArrayList<>();
        for (String group : scenario.expected().getOrDefault("calls", "").split(", ", -1)) {
            List<String> next = seen.subList(0, Math.min(seen.size(), group.split(" & ", -1).length));
            groups.add(next.stream().sorted().collect(Collectors.joining(" & ")));
            next.clear();
        }
        groups.addAll(seen);
        if (play != null) {
            play.awaitingRepetition.forEach(name -> groups.add(name + " was not repeated"));
        }
        return String.join(", ", groups);
    }

    @Override
    public void close() {
        http.close();
        grpc.close();
        jsonRpc.close();
    }
}
