package io.holdfast.server.dtm;

import static io.holdfast.server.testing.Transactions.changed;
import static io.holdfast.server.testing.Transactions.known;
import static io.holdfast.server.testing.Transactions.refused;
import static io.holdfast.server.testing.Transactions.tcc;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Decision;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.core.Attributes;
import io.holdfast.core.Attributes.Header;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Command;
import io.holdfast.core.Payload;
import io.holdfast.core.SagaOrder;
import io.holdfast.core.Transaction;
import io.holdfast.server.participant.HttpParticipants;
import io.holdfast.server.testing.TestServer;
import io.holdfast.server.testing.TestServer.Answer;
import io.holdfast.server.testing.Transactions;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DtmMessageTest {

    private final TestServer server = TestServer.ready();

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void prepareStoresActionsThatRunOneAfterTheOther() {
        server.coordinator.answers(changed(message(State.TRYING)));

        Answer got = server.dtm("prepare", body("\"timeout_to_fail\":7"));

        assertThat(got.text()).isEqualTo("{\"dtm_result\":\"SUCCESS\"}");
        Command.Begin begin = server.coordinator.only(Command.Begin.class);
        assertThat(begin.mode()).isEqualTo(Mode.TCC);
        assertThat(begin.order()).isEqualTo(SagaOrder.chain(2));
        assertThat(begin.branches()).containsExactly(
                new BranchSpec("01", "http://127.0.0.1:1/a", "",
                        Payload.of("{\"a\":1}".getBytes(StandardCharsets.UTF_8))),
                new BranchSpec("02", "http://127.0.0.1:1/b", "", Payload.EMPTY));
        assertThat(begin.attributes().label("query_prepared")).isEqualTo("http://127.0.0.1:1/asked");
        assertThat(begin.attributes().label("check_after_millis")).isEqualTo("7000");
    }

    @Test
    void concurrentMessagesAreSentAtOnce() {
        server.coordinator.answers(changed(message(State.TRYING)));

        server.dtm("prepare", body("\"concurrent\":true"));

        assertThat(server.coordinator.only(Command.Begin.class).order()).isEqualTo(SagaOrder.SEQUENTIAL);
    }

    @Test
    void submitStoresAndSendsAfterTheDelay() {
        server.coordinator.answers(known(message(State.TRYING)));

        Answer got = server.dtm("submit", body("\"custom_data\":\"{\\\"delay\\\":5}\""));

        assertThat(got.text()).isEqualTo("{\"dtm_result\":\"SUCCESS\"}");
        Command.Decide decide = (Command.Decide) server.coordinator.commands().getLast();
        assertThat(decide.decision()).isEqualTo(Decision.CONFIRM);
        assertThat(decide.calls().headers()).containsExactly(new Header(HttpParticipants.DUE_HEADER,
                Long.toString(Transactions.CREATED_MILLIS + 5_000)));
    }

    /** Its sender would forget it. */
    @Test
    void aSubmitThatIsNotDurableIsNoSuccess() {
        server.coordinator.answersEach(command -> command instanceof Command.Begin
                ? known(message(State.TRYING))
                : refused(ErrorCode.NO_LEADER, null));
        assertThat(server.dtm("submit", body("\"concurrent\":false")).status()).isEqualTo(503);
    }

    @ParameterizedTest
    @CsvSource({"CANCELLING,aborting", "CANCELLED,failed", "SETTLED_BY_HAND,failed"})
    void whatIsForgottenIsNotSent(State state, String status) {
        server.coordinator.answers(known(message(state)));

        Answer got = server.dtm("submit", body("\"concurrent\":false"));

        assertThat(got.status()).isEqualTo(409);
        assertThat(got.text()).contains("current status '" + status + "'");
        server.coordinator.only(Command.Begin.class);
    }

    /** After a long local transaction the check may have sent it already. */
    @Test
    void aLateSubmitOfASentMessageSucceeds() {
        server.coordinator.answers(known(message(State.CONFIRMED)));

        assertThat(server.dtm("submit", body("\"concurrent\":false")).text()).isEqualTo("{\"dtm_result\":\"SUCCESS\"}");
        server.coordinator.only(Command.Begin.class);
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
