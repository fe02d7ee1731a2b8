package io.holdfast.tests.dtm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.components.FreePort;
import io.holdfast.tests.process.DtmWire;
import io.holdfast.tests.process.DtmWire.Answer;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.Participant;
import io.holdfast.tests.process.ServerProcess;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Requests of dtm's interface that chance has changed. Each has an answer that the documentation knows, and a refused one changes nothing.
 * {@code -Dholdfast.seconds=600} goes on for ten minutes.
 */
@Tag("extended")
class OddDtmRequestsIT {

    private static final long SEED = Long.getLong("holdfast.seed", 20_261_224L);
    private static final int SECONDS = Integer.getInteger("holdfast.seconds", 5);
    private static final int CLIENTS = 4;
    private static final int TIMEOUT_SECONDS = 86_400;
    private static final Set<Integer> KNOWN = Set.of(200, 400, 404, 405, 409, 413, 425, 429);
    /** What dtm answers with 500, and clients compare. */
    private static final Pattern WORDS = Pattern
            .compile("unknow trans type|no TransGlobal with gid|registered already|no gid specified"
                    + "|this run must stop|cannot be resumed");
    private static final List<String> VALUES = List.of("null", "true", "-1", "0", "1.5", "1e308", "9223372036854775808",
            "\"\"", "\" \"", "\"\\u0000\"", "\"\\ud800\"", "\"..\"", "\"a/../b\"", "\"x;y\\nz\"", "\"tcc\"", "\"saga\"",
            "\"workflow\"", "\"msg\"", "\"xa\"", "\"ftp://127.0.0.1/\"", "\"http://127.0.0.1:1/%zz\"", "[]", "{}",
            "[[[]]]",
            "{\"a\":{\"b\":[1]}}", "\"{\\\"delay\\\": -5}\"",
            "\"{\\\"concurrent\\\": true, \\\"orders\\\": {\\\"0\\\": [0]}}\"",
            "\"" + "x".repeat(10_000) + "\"");
    private static final List<String> QUERIES = List.of("query?gid=", "all?limit=", "all?position=", "all?status=",
            "all?transType=", "all?createTimeStart=", "all?gid=", "newGid?x=", "version?x=", "nothing?x=");

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path directory;

    private final AtomicLong refused = new AtomicLong();
    private final AtomicLong accepted = new AtomicLong();

    /** {@code resetNextCronTime} makes the coordinator call the client of a message or workflow, whose response may decide it. */
    private final Set<String> retried = ConcurrentHashMap.newKeySet();

    private static ObjectNode valid(String endpoint, String gid, String url) {
        String type = List.of("tcc", "msg", "saga", "xa", "workflow").get(Math.abs(gid.hashCode()) % 5);
        ObjectNode body = DtmWire.transaction(gid, type).put("timeout_to_fail", TIMEOUT_SECONDS);
        switch (endpoint) {
            case "registerBranch" -> {
                return DtmWire.object().put("gid", gid).put("trans_type", type).put("branch_id", "01").put("data", "{}")
                        .put("confirm", url + "/confirm").put("cancel", url + "/cancel").put("url", url + "/xa")
                        .put("op", "action").put("status", "succeed");
            }
            case "prepareWorkflow" -> body.put("custom_data", "{\"name\":\"w\",\"data\":\"\"}")
                    .put("query_prepared", url + "/resume");
            default -> {
                ArrayNode steps = body.putArray("steps");
                steps.addObject().put("action", url + "/a").put("compensate", url + "/c");
                body.putArray("payloads").add("{}");
                body.put("query_prepared", url + "/check").putObject("req_extra").put("status", "succeed");
            }
        }
        return body;
    }

    /** One to three changes; sometimes the text itself breaks. */
    private static String changed(ObjectNode body, Random random) throws Exception {
        List<String> names = new ArrayList<>();
        body.fieldNames().forEachRemaining(names::add);
        for (int change = random.nextInt(4); change > 0; change--) {
            String name = random.nextInt(8) == 0 ? "x" + random.nextInt(9) : names.get(random.nextInt(names.size()));
            if (random.nextInt(5) == 0) {
                body.remove(name);
            } else {
                body.set(name, DtmWire.JSON.readTree(VALUES.get(random.nextInt(VALUES.size()))));
            }
        }
        String text = body.toString();
        int at = random.nextInt(text.length());
        return random.nextInt(10) == 0 ? text.substring(0, at) + text.substring(Math.min(text.length(), at + 3)) : text;
    }

    /** What a refused request must not change: an undecided transaction, and its branches. */
    private String undecided(DtmWire wire, String gid) throws Exception {
        JsonNode found = wire.query(gid);
        if (retried.contains(gid)
                && Set.of("msg", "workflow").contains(found.path("transaction").path("trans_type").asText())) {
            return "";
        }
        if (found.path("transaction") instanceof ObjectNode transaction) {
            // Computed from two clocks for each response, so it can differ by a millisecond.
            transaction.remove("next_cron_time");
        }
        // Others may end by themselves meanwhile.
        return found.path("transaction").path("status").asText().equals("prepared")
                && found.path("transaction").path("timeout_to_fail").asInt() == TIMEOUT_SECONDS ? found.toString() : "";
    }

    private void send(DtmWire wire, String url, int client, Random random) throws Exception {
        String gid = "odd-" + client + "-" + random.nextInt(40);
        if (random.nextInt(5) == 0) {
            String value = DtmWire.JSON.readTree(VALUES.get(random.nextInt(VALUES.size()))).asText();
            String query = QUERIES.get(random.nextInt(QUERIES.size()))
                    + URLEncoder.encode(value.substring(0, Math.min(value.length(), 2_000)), StandardCharsets.UTF_8);
            check(query, wire.get(query));
            return;
        }
        String endpoint = List.of("prepare", "submit", "abort", "registerBranch", "prepareWorkflow", "forceStop",
                "resetNextCronTime").get(random.nextInt(7));
        String body = changed(valid(endpoint, gid, url), random);
        String before = undecided(wire, gid);
        Answer answer = wire.post(endpoint, body);
        check(endpoint + " " + body, answer);
        if (answer.status() == 200) {
            accepted.incrementAndGet();
            if (endpoint.equals("resetNextCronTime")) {
                retried.add(gid);
            }
        } else {
            refused.incrementAndGet();
            if (!before.isEmpty()) {
                assertThat(undecided(wire, gid)).as("%s %s was answered %s", endpoint, body, answer).isEqualTo(before);
            }
        }
    }

    private static void check(String request, Answer answer) {
        boolean isKnown = KNOWN.contains(answer.status())
                || answer.status() == 500 && WORDS.matcher(answer.body()).find();
        assertThat(isKnown).as("%.600s was answered %s", request, answer).isTrue();
        assertThat(answer.status() == 200 && answer.body().contains("FAILURE") && !request.startsWith("query")
                && !request.startsWith("all")).as("a success that clients read as a failure: %s", answer).isFalse();
    }

    @Test
    void everyRequestHasAnAnswerAndARefusedOneChangesNothing() throws Exception {
        ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
        try (Participant participant = new Participant(0, call -> 200);
                ServerProcess server = ServerProcess.start(directory.resolve("data"), FreePort.choose());
                DtmWire wire = new DtmWire(server.url())) {
            server.awaitListening();
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
            List<Future<?>> all = new ArrayList<>();
            for (int client = 0; client < CLIENTS; client++) {
                int number = client;
                Random random = new Random(SEED + client);
                all.add(clients.submit(() -> {
                    while (System.nanoTime() < end) {
                        send(wire, participant.url(), number, random);
                    }
                    return null;
                }));
            }
            for (Future<?> one : all) {
                one.get();
            }
            assertThat(refused).hasPositiveValue();
            assertThat(accepted).hasPositiveValue();
            Eventually.holds("what was decided ends", Duration.ofMinutes(1), () -> wire.all("status=submitted").stream()
                    .allMatch(one -> one.toString().contains("127.0.0.1:1/")) && wire.all("status=aborting").isEmpty());
            assertThat(server.saidInThisLife()).doesNotContain("\"ERROR\"");
            System.out.println("ODD: seed=" + SEED + " seconds=" + SECONDS + " accepted=" + accepted + " refused="
                    + refused);
        } finally {
            clients.shutdownNow();
        }
    }
}
