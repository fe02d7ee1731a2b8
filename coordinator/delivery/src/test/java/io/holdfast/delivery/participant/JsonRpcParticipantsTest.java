package io.holdfast.delivery.participant;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.holdfast.admission.address.AddressGuard;
import io.holdfast.admission.address.AddressRejected;
import io.holdfast.admission.address.AllowList;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import io.holdfast.core.Attributes.Header;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Payload;
import io.holdfast.engine.Participants.Call;
import io.holdfast.engine.Participants.Result;
import io.holdfast.engine.Participants.Trouble;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A participant that speaks JSON-RPC 2.0 behind the JDK's own server. */
class JsonRpcParticipantsTest {

    private final AddressGuard guard = new AddressGuard(AllowList.parse(List.of("127.0.0.0/8")),
            host -> List.of(InetAddress.ofLiteral("127.0.0.1")));
    private final HttpParticipants participants = new HttpParticipants(guard, new SimpleMeterRegistry());
    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
    private volatile int status = 200;
    private volatile String answer = "{\"jsonrpc\":\"2.0\",\"id\":\"1\",\"result\":null}";
    @SuppressWarnings("NullAway.Init") // set before each test
    private HttpServer server;

    @BeforeEach
    void serve() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                received.add(exchange.getRequestMethod() + " " + exchange.getRequestURI() + " "
                        + exchange.getRequestHeaders().getFirst("x-tenant") + " "
                        + new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
                byte[] body = answer.getBytes(StandardCharsets.UTF_8);
                exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
                exchange.getResponseBody().write(body);
            }
        });
        server.start();
    }

    @AfterEach
    void stop() {
        participants.close();
        guard.close();
        server.stop(0);
    }

    private Result call(String wire, String payload) throws Exception {
        CompletableFuture<Result> result = new CompletableFuture<>();
        participants.call(new Call("g", Mode.SAGA, "01", Operation.ACTION,
                "jsonrpc://127.0.0.1:" + server.getAddress().getPort() + "/rpc?v=2&method=shop.pay", payload(payload),
                List.of(new Header("X-Tenant", "b")), 5_000, "", wire, "0.0"), result::complete);
        return result.get(10, TimeUnit.SECONDS);
    }

    private static Payload payload(String text) {
        return Payload.of(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void theGidFollowsAnyOtherSpellingInThePayload() throws Exception {
        call("native", "{\"gid\":\"zeta:1\",\"GID\":\"zeta:1\"}");

        assertThat(received.take()).contains("{\"GID\":\"zeta:1\",\"gid\":\"g\",");
    }

    @Test
    void thePayloadAndTheIdsBecomeTheParametersOfTheMethod() throws Exception {
        assertThat(call("dtm-json-rpc", "{\"amount\":1.10,\"n\":12345678901234567890,\"op\":\"x\"}"))
                .isEqualTo(new Result.Success(false));
        assertThat(call("native", "")).isEqualTo(new Result.Success(false));

        assertThat(received).containsExactly(
                "POST /rpc?v=2&method=shop.pay b {\"jsonrpc\":\"2.0\",\"id\":\"g/01/action\",\"method\":\"shop.pay\","
                        + "\"params\":{\"amount\":1.10,\"n\":12345678901234567890,\"gid\":\"g\","
                        + "\"trans_type\":\"saga\",\"branch_id\":\"01\",\"op\":\"action\"}}",
                "POST /rpc?v=2&method=shop.pay b {\"jsonrpc\":\"2.0\",\"id\":\"g/01/action\",\"method\":\"shop.pay\","
                        + "\"params\":{\"gid\":\"g\",\"trans_type\":\"saga\",\"branch_id\":\"01\",\"op\":\"action\"}}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            200 | {"result":{"a":1},"error":null}                 | Success | Success
            200 | {"error":{"code":-32901,"message":"no stock"}}  | Failure | Failure
            500 | {"error":{"code":-32901,"message":"no stock"}}  | Failure | Failure
            200 | {"error":{"code":-32902,"message":"soon"}}      | Ongoing | Ongoing
            200 | {"error":{"code":-32603,"message":"down"}}      | Unknown | Unknown
            200 | {"error":{"code":1,"message":"FAILURE"}}        | Failure | Unknown
            200 | {"error":{"code":1,"message":"ONGOING"}}        | Ongoing | Unknown
            200 | {"result":"FAILURE"}                            | Failure | Success
            200 | {"error":"no object"}                           | Unknown | Unknown
            200 | <html>                                          | Unknown | Unknown
            200 | []                                              | Unknown | Unknown
            200 | ''                                              | Unknown | Unknown
            500 | ''                                              | Unknown | Unknown
            409 | ''                                              | Failure | Failure
            """)
    void anAnswerMeansWhatDtmMeansByIt(int status, String answer, String forDtm, String forOthers) throws Exception {
        this.status = status;
        this.answer = answer;

        assertThat(call("dtm-json-rpc", "{}").getClass().getSimpleName()).isEqualTo(forDtm);
        assertThat(call("native", "{}").getClass().getSimpleName()).isEqualTo(forOthers);
    }

    @Test
    void aPayloadThatIsNoObjectIsRefusedAtTheBeginning() throws Exception {
        for (String payload : List.of("[1]", "text", "{} {}")) {
            assertThat(guard.check("g", List.of(new BranchSpec("01", "jsonrpc://127.0.0.1/?method=m", "",
                    payload(payload)))).get(5, TimeUnit.SECONDS)).as(payload).isInstanceOfSatisfying(
                            AddressRejected.class,
                            rejected -> assertThat(rejected.code()).isEqualTo(ErrorCode.INVALID));
        }
        assertThat(guard.check("g", List.of(new BranchSpec("01", "", "jsonrpc://127.0.0.1/?method=m",
                payload("{}")))).get(5, TimeUnit.SECONDS)).isNull();

        // The result of a Try may come later.
        assertThat(call("native", "[1]")).isInstanceOfSatisfying(Result.Unknown.class, unknown -> {
            assertThat(unknown.detail()).contains("no JSON object");
            assertThat(unknown.trouble()).isNotEqualTo(Trouble.TIMED_OUT);
        });
        assertThat(received).isEmpty();
    }
}
