package io.holdfast.dtm;

import static io.holdfast.testkit.server.Transactions.changed;
import static io.holdfast.testkit.server.Transactions.known;
import static io.holdfast.testkit.server.Transactions.refused;
import static io.holdfast.testkit.server.Transactions.saga;
import static io.holdfast.testkit.server.Transactions.tcc;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Decision;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.api.TransactionKind;
import io.holdfast.core.Attributes;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Command;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import io.holdfast.node.testing.TestServer;
import io.holdfast.node.testing.TestServer.Answer;
import io.holdfast.testkit.server.Transactions;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class DtmJsonRpcTest {

    private static final String TCC = "{\"gid\":\"g1\",\"trans_type\":\"tcc\",\"protocol\":\"json-rpc\"}";

    private final TestServer server = TestServer.ready();

    @AfterEach
    void stop() {
        server.close();
    }

    private Answer call(String method, String params) {
        return server.post("/api/json-rpc",
                "{\"jsonrpc\":\"2.0\",\"id\":\"7\",\"method\":\"" + method + "\",\"params\":" + params + "}");
    }

    @Test
    void everyMethodDoesWhatItsEndpointDoes() {
        server.coordinator.knows(tcc("g1", State.TRYING));
        server.coordinator.answers(changed(tcc("g1", State.TRYING)));

        for (Answer got : new Answer[]{call("prepare", TCC),
                call("registerBranch", "{\"gid\":\"g1\",\"trans_type\":\"tcc\",\"branch_id\":\"01\",\"data\":\"d\","
                        + "\"confirm\":\"http://127.0.0.1:1/c\",\"cancel\":\"http://127.0.0.1:1/x\"}"),
                call("submit", TCC)}) {
            assertThat(got.status()).isEqualTo(200);
            assertThat(got.text()).isEqualTo("{\"jsonrpc\":\"2.0\",\"id\":\"7\",\"error\":null,\"result\":null}");
        }
        assertThat(server.coordinator.commands()).hasSize(3);
        assertThat(server.coordinator.commands().getFirst()).isInstanceOfSatisfying(Command.Begin.class,
                begin -> assertThat(begin.attributes().wire()).isEqualTo("dtm-json-rpc"));
        assertThat(server.coordinator.commands().get(1)).isEqualTo(new Command.Register("g1",
                List.of(new BranchSpec("01", "http://127.0.0.1:1/c", "http://127.0.0.1:1/x",
                        Payload.of("d".getBytes(StandardCharsets.UTF_8)))),
                false, List.of(), TransactionKind.TCC));
        assertThat(server.coordinator.commands().getLast()).isInstanceOfSatisfying(Command.Decide.class,
                decide -> assertThat(decide.decision()).isEqualTo(Decision.CONFIRM));
    }

    @Test
    void anAbortCancels() {
        server.coordinator.knows(tcc("g1", State.TRYING));
        server.coordinator.answers(changed(tcc("g1", State.CANCELLING)));

        assertThat(call("abort", TCC).json().path("error").isNull()).isTrue();

        assertThat(server.coordinator.only(Command.Decide.class).decision()).isEqualTo(Decision.CANCEL);
    }

    @Test
    void aNewGidIsTheResult() {
        assertThat(call("newGid", "null").text())
                .isEqualTo("{\"jsonrpc\":\"2.0\",\"id\":\"7\",\"error\":null,\"result\":{\"gid\":\"gid-1\"}}");
    }

    /** A request, the status and the code of its refusal, and words of the message. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            nonsense                                            | 400 | -32700 | Parse json error: the body is not valid JSON
            {"jsonrpc":"2.0","id":7,"method":"newGid"}          | 400 | -32700 | field id: a number
            {"jsonrpc":"2.0","method":"newGid"}                 | 200 | -32600 | Bad json request
            {"jsonrpc":"1.0","id":"7","method":"newGid"}        | 200 | -32600 | Bad json request
            {"jsonrpc":"2.0","id":"7","method":"forceStop"}     | 200 | -32601 | Method not found: forceStop
            {"jsonrpc":"2.0","id":"7"}                          | 200 | -32601 | Method not found
            {"jsonrpc":"2.0","id":"7","method":"prepare"}       | 200 | -32603 | unknow trans type
            {"jsonrpc":"2.0","id":"7","method":"prepare","params":[1]} | 200 | -32603 | field params: a list
            {"jsonrpc":"2.0","id":"7","method":"prepare","params":{"gid":"a;b","trans_type":"tcc"}} | 200 | -32603 | semicolons
            {"jsonrpc":"2.0","id":"7","method":"submit","params":{"gid":"g","trans_type":"saga","protocol":"grpc"}} | 200 | -32603 | protocol
            {"jsonrpc":"2.0","id":"7","method":"registerBranch","params":{"gid":"g","trans_type":"tcc","branch_id":1}} | 200 | -32603 | branch_id
            """)
    void aRefusalHasDtmsCode(String body, int status, int code, String says) {
        Answer got = server.post("/api/json-rpc", body);

        assertThat(got.status()).isEqualTo(status);
        assertThat(got.json().path("error").path("code").asInt()).isEqualTo(code);
        assertThat(got.json().path("error").path("message").asText()).contains(says);
        assertThat(got.json().path("result").isNull()).isTrue();
        assertThat(server.coordinator.commands()).isEmpty();
    }

    static Stream<Arguments> replies() {
        return Stream.of(
                Arguments.of(known(saga("g1", State.CONFIRMED)), 200,
                        "{\"jsonrpc\":\"2.0\",\"id\":\"7\",\"error\":{\"code\":-32901,\"message\":\"current status"
                                + " 'succeed', cannot prepare: its trans type is 'saga', not 'tcc'. FAILURE\"},\"result\":{}}"),
                Arguments.of(refused(ErrorCode.OVERLOADED, null), 429,
                        "{\"jsonrpc\":\"2.0\",\"id\":\"7\",\"error\":{\"code\":-32603,\"message\":\"said no\","
                                + "\"data\":{\"code\":\"overloaded\",\"message\":\"said no\"}},\"result\":null}"));
    }

    @ParameterizedTest
    @MethodSource("replies")
    void aDefiniteNoDiffersFromAnError(Reply reply, int status, String answer) {
        server.coordinator.answers(reply);

        Answer got = call("prepare", TCC);

        assertThat(got.status()).isEqualTo(status);
        assertThat(got.text()).isEqualTo(answer);
    }

    @Test
    void addressesWithAMethodSpeakJsonRpcInATransactionOfThatProtocol() {
        server.coordinator.answers(changed(saga("s1", State.RUNNING)));
        String saga = "{\"gid\":\"s1\",\"trans_type\":\"saga\",\"protocol\":\"%s\",\"steps\":"
                + "[{\"action\":\"http://127.0.0.1:1/rpc?method=pay\",\"compensate\":\"http://127.0.0.1:1/undo\"}]}";

        assertThat(call("submit", saga.formatted("json-rpc")).json().path("error").isNull()).isTrue();
        assertThat(call("submit", saga.formatted("http")).json().path("error").isNull()).isTrue();

        assertThat(server.coordinator.commands()).extracting(begin -> ((Command.Begin) begin).branches())
                .containsExactly(
                        List.of(new BranchSpec("01", "jsonrpc://127.0.0.1:1/rpc?method=pay", "http://127.0.0.1:1/undo",
                                Payload.EMPTY)),
                        List.of(new BranchSpec("01", "http://127.0.0.1:1/rpc?method=pay", "http://127.0.0.1:1/undo",
                                Payload.EMPTY)));
    }

    /** A branch does not name the protocol. */
    @ParameterizedTest
    @ValueSource(strings = {"json-rpc", "http"})
    void aBranchOfATccIsCalledOverTheProtocolOfItsTransaction(String protocol) {
        server.coordinator.answersEach(command -> {
            Transaction tcc = Transactions.with(Transactions.terms("g1", Mode.TCC,
                    command instanceof Command.Begin begin ? begin.attributes() : Attributes.NONE), State.TRYING, "");
            if (command instanceof Command.Begin) {
                server.coordinator.knows(tcc);
            }
            return changed(tcc);
        });
        call("prepare", "{\"gid\":\"g1\",\"trans_type\":\"tcc\",\"protocol\":\"" + protocol + "\"}");

        call("registerBranch", "{\"gid\":\"g1\",\"trans_type\":\"tcc\",\"branch_id\":\"01\","
                + "\"confirm\":\"https://127.0.0.1:1/rpc?method=pay\"}");

        assertThat(((Command.Register) server.coordinator.commands().getLast()).branches().getFirst().forwardUrl())
                .isEqualTo((protocol.equals("http") ? "https" : "jsonrpcs") + "://127.0.0.1:1/rpc?method=pay");
    }
}
