package io.holdfast.dtm;

import static io.holdfast.testkit.server.Transactions.changed;
import static io.holdfast.testkit.server.Transactions.known;
import static io.holdfast.testkit.server.Transactions.refused;
import static io.holdfast.testkit.server.Transactions.tcc;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import io.holdfast.api.State;
import io.holdfast.core.Attributes;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Callback;
import io.holdfast.core.Command;
import io.holdfast.core.Core;
import io.holdfast.core.Payload;
import io.holdfast.core.SagaOrder;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator.PendingCall;
import io.holdfast.engine.Coordinator.TransactionView;
import io.holdfast.node.testing.TestServer;
import io.holdfast.node.testing.TestServer.Answer;
import io.holdfast.testkit.server.Transactions;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DtmMessageTest {

    private static final String BODY = body("\"concurrent\":false");

    private final TestServer server = TestServer.ready();
    private final Core core = server.coordinator.runsCore();

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void prepareStoresActionsThatRunOneAfterTheOther() {

        Answer got = server.dtm("prepare", body("\"timeout_to_fail\":7"));

        assertThat(got.text()).isEqualTo("{\"dtm_result\":\"SUCCESS\"}");
        Command.Begin begin = server.coordinator.only(Command.Begin.class);
        assertThat(begin.mode()).isEqualTo(Mode.TCC);
        assertThat(begin.order()).isEqualTo(SagaOrder.chain(2));
        assertThat(begin.branches()).containsExactly(
                new BranchSpec("01", "http://127.0.0.1:1/a", "",
                        Payload.of("{\"a\":1}".getBytes(StandardCharsets.UTF_8))),
                new BranchSpec("02", "http://127.0.0.1:1/b", "", Payload.EMPTY));
        assertThat(stored().callback()).isEqualTo(new Callback("http://127.0.0.1:1/asked", 7_000));
    }

    @Test
    void concurrentMessagesAreSentAtOnce() {

        server.dtm("prepare", body("\"concurrent\":true"));

        assertThat(server.coordinator.only(Command.Begin.class).order()).isEqualTo(SagaOrder.PARALLEL);
    }

    @Test
    void submitStoresAndSendsAfterTheDelay() {

        Answer got = server.dtm("submit", body("\"custom_data\":\"{\\\"delay\\\":5}\""));

        assertThat(got.text()).isEqualTo("{\"dtm_result\":\"SUCCESS\"}");
        assertThat(stored().state()).isEqualTo(State.CONFIRMING);
        assertThat(stored().terms().dueWallMillis()).isEqualTo(Transactions.CREATED_MILLIS + 5_000);
    }

    /** Its sender would forget it. */
    @Test
    void aSubmitThatIsNotDurableIsNoSuccess() {
        server.coordinator.answersEach(command -> command instanceof Command.Begin
                ? changed(message(State.TRYING))
                : refused(ErrorCode.NO_LEADER, null));
        assertThat(server.dtm("submit", body("\"concurrent\":false")).status()).isEqualTo(503);
    }

    @ParameterizedTest
    @ValueSource(strings = {"abort", "forceStop"})
    void discardedMessageIsNotSent(String endpoint) {
        server.dtm("prepare", BODY);
        server.dtm(endpoint, BODY);

        Answer got = server.dtm("submit", BODY);

        assertThat(got.status()).isEqualTo(409);
        assertThat(got.text()).contains("current status 'failed'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://127.0.0.1:1/", "topic://"})
    void gidOfAnotherMessageIsRefusedInEveryState(String target) {
        for (String topic : List.of("a", "c")) {
            server.get("/api/dtmsvr/subscribe?topic=" + topic + "&url=http://127.0.0.1:1/" + topic);
        }
        String first = BODY.replace("http://127.0.0.1:1/a\"", target + "a\"");
        Runnable othersAreRefused = () -> {
            for (String other : List.of(first.replace(":1}", ":2}"), first.replace("/a\"", "/c\""))) {
                assertThat(server.dtm("prepare", other).status()).isEqualTo(409);
                assertThat(server.dtm("submit", other).status()).isEqualTo(409);
            }
        };
        server.dtm("prepare", first);
        othersAreRefused.run();
        assertThat(stored().isPrepared()).isTrue();
        assertThat(server.dtm("submit", "{\"gid\":\"m1\",\"trans_type\":\"msg\"}").status()).isEqualTo(200);
        othersAreRefused.run();
        for (int i = 0; i < 2; i++) {
            server.coordinator.submit(new Command.Answered("m1", i, Operation.CONFIRM, true, false, "")).join();
        }
        assertThat(stored().state()).isEqualTo(State.CONFIRMED);
        othersAreRefused.run();
        assertThat(server.dtm("submit", first).status()).as("a late repetition").isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({"status 500,500", "status 409 FAILURE,500", "ongoing,425"})
    void waitForAnUndeliveredMessageIsNeverAFailure(String lastError, int status) {
        server.coordinator.answers(changed(message(State.CONFIRMING)));
        server.coordinator.knows(new TransactionView(message(State.CONFIRMING),
                List.of(new PendingCall(0, "confirm", 1, lastError, 0, 1_000, false)), List.of(), 0));

        Answer got = server.dtm("submit", body("\"wait_result\":true,\"request_timeout\":1"));

        assertThat(got.status()).isEqualTo(status);
        assertThat(got.text().contains("FAILURE")).isEqualTo(status == 409);
    }

    @Test
    void submitWithoutADelayKeepsThePreparedOne() {
        server.dtm("prepare", body("\"custom_data\":\"{\\\"delay\\\":5}\""));
        server.dtm("submit", BODY);

        assertThat(stored().terms().dueWallMillis()).isEqualTo(Transactions.CREATED_MILLIS + 5_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"msg", "saga"})
    void gidOfAnotherTenantIsRefused(String type) {
        String first = body("\"branch_headers\":{\"tenant\":\"north\",\"X-Request-ID\":\"first\"}").replace("msg",
                type);
        server.dtm("submit", first);

        assertThat(server.dtm("submit", first.replace("north", "south")).status()).isEqualTo(409);
        assertThat(server.dtm("submit", first.replace("first", "second")).status()).isEqualTo(200);
    }

    @Test
    void delayThatComesTooLateIsRefused() {
        server.dtm("submit", BODY);

        assertThat(server.dtm("submit", body("\"custom_data\":\"{\\\"delay\\\":5}\"")).status()).isEqualTo(500);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"query_prepared\":\"http://127.0.0.1:1/asked\"",
            "\"branch_headers\":{\"tenant\":\"south\"}", "\"custom_data\":\"{\\\"delay\\\":5}\""})
    void repeatedPrepareCannotChangeWhatTheCallbackDoes(String change) {
        String first = "\"query_prepared\":\"\"";
        server.dtm("prepare", body(first));

        assertThat(server.dtm("prepare", body(first + "," + change)).status()).isEqualTo(409);
        assertThat(server.dtm("prepare", body(first)).status()).isEqualTo(200);
    }

    @Test
    void repeatedPrepareMayComeFromAnotherInstanceOnly() {
        server.dtm("prepare", BODY);

        assertThat(server.dtm("prepare", BODY.replace(":1/asked", ":2/asked")).status()).isEqualTo(200);
        assertThat(server.dtm("prepare", BODY.replace("/asked", "/asked?shard=2")).status()).isEqualTo(409);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"branch_headers\":{\"tenant\":\"north\"}", "\"custom_data\":\"{\\\"delay\\\":5}\""})
    void repeatedSubmitMayOmitOnlyPreparedOptions(String option) {
        String direct = "\"gid\":\"direct\",\"query_prepared\":\"\"";
        server.dtm("submit", body(direct + "," + option));
        server.dtm("prepare", body(option));
        server.dtm("submit", BODY);

        assertThat(server.dtm("submit", body(direct)).status()).isEqualTo(409);
        assertThat(server.dtm("submit", body(direct + "," + option)).status()).isEqualTo(200);
        assertThat(server.dtm("submit", BODY).status()).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({"prepare,msg", "prepareWorkflow,workflow", "registerBranch,tcc", "registerBranch,xa"})
    void gidThatTheClientsBarrierWouldKnowDifferentlyIsRefused(String endpoint, String type) {
        Answer got = server.dtm(endpoint, "{\"gid\":\"a;b\",\"trans_type\":\"" + type + "\"}");

        assertThat(got.status()).isEqualTo(400);
        assertThat(got.message()).contains("semicolons");
    }

    private Transaction stored() {
        return Objects.requireNonNull(core.find("m1"));
    }

    /** Its caller has not decided. */
    @Test
    void aTccWithTheSameGidIsNotConfirmed() {
        server.coordinator.answers(known(tcc("m1", State.TRYING)));

        assertThat(server.dtm("submit", body("\"concurrent\":false")).status()).isEqualTo(409);
        server.coordinator.only(Command.Begin.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-1", "1.5", "\\\"5\\\"", "31622401"})
    void aDelayThatIsNoNumberOfSecondsIsRefused(String delay) {
        Answer got = server.dtm("prepare", body("\"custom_data\":\"{\\\"delay\\\":" + delay + "}\""));

        assertThat(got.status()).isEqualTo(400);
        assertThat(got.message()).contains("custom_data.delay");
        assertThat(server.coordinator.commands()).isEmpty();
    }

    @Test
    void theAddressThatIsAskedHasToBeAllowed() {
        Answer got = server.dtm("prepare", body("\"concurrent\":false").replace("127.0.0.1:1/asked", "10.0.0.1/asked"));

        assertThat(got.status()).isEqualTo(400);
        assertThat(got.json().path("code").asText()).isEqualTo("address_not_allowed");
        assertThat(server.coordinator.commands()).isEmpty();
    }

    static Transaction message(State state) {
        return Transactions.with(Transactions.terms("m1", Mode.TCC,
                new Attributes(Attributes.MESSAGE, "", "", "", List.of(), false)), state, "");
    }

    private static String body(String more) {
        return """
                {"gid":"m1","trans_type":"msg","query_prepared":"http://127.0.0.1:1/asked",
                 "steps":[{"action":"http://127.0.0.1:1/a"},{"action":"http://127.0.0.1:1/b"}],
                 "payloads":["{\\"a\\":1}",""],""" + more + "}";
    }
}
