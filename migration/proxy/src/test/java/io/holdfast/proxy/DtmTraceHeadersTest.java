package io.holdfast.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.RequestHeaders;
import io.holdfast.protocol.dtm.DtmProblem;
import io.holdfast.rpc.dtm.DtmProto;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DtmTraceHeadersTest {

    private static final String SUBMIT = Call.REST + "submit";
    private static final String PARENT = "00-" + "a".repeat(32) + "-" + "b".repeat(16) + "-01";
    private static final Map<String, String> TRACE = Map.of("traceparent", PARENT, "tracestate", "a=b", "baggage",
            "user=1", "x-trace-id", "t");

    private static Call call(String path, HttpData body, Map<String, String> headers) throws DtmProblem {
        return Call.parse(path, AggregatedHttpRequest
                .of(RequestHeaders.builder(HttpMethod.POST, path).add(headers.entrySet()).build(), body));
    }

    private static HttpData json(String body) {
        return HttpData.ofUtf8(body.replace('\'', '"'));
    }

    private static Call sent(Call call) throws DtmProblem {
        return Call.parse(call.request().path(), DtmTraceHeaders.propagate(call, 1024));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "'branch_headers' : null,", "'branch_headers': { },", "'branch_headers':{'a':'b'},"})
    void addsHeadersAndKeepsTheRestOfTheJson(String field) throws Exception {
        String rest = " 'n': 1.10, 'steps': [{'branch_headers': 'x'}]}";
        String body = " {'gid': 'é 1', " + field + rest;
        for (Call call : List.of(call(SUBMIT, json(body), TRACE), call(Call.JSON_RPC,
                json("{'jsonrpc': '2.0', 'id': '1', 'method': 'prepare', 'params': " + body + "}"), TRACE))) {
            JsonNode headers = sent(call).field("branch_headers");
            assertThat(headers.size()).isEqualTo(call.field("branch_headers").size() + 4);
            assertThat(headers.path("traceparent").asText()).isEqualTo(PARENT);
            assertThat(headers.path("baggage").asText()).isEqualTo("user=1,txn.correlation_id=%C3%A9%201");
            assertThat(sent(call).request().contentUtf8()).contains(json(rest).toStringUtf8());
        }
    }

    @Test
    void keepsTheOptionsAndExplicitHeadersOfAGrpcRequest() throws Exception {
        byte[] message = DtmProto.DtmRequest.newBuilder().setGid("g").setTransOptions(
                DtmProto.DtmTransOptions.newBuilder().setWaitResult(true).putBranchHeaders("TraceParent", "own"))
                .build().toByteArray();
        Call sent = sent(call(GrpcFrames.SERVICE + "Submit", GrpcFrames.frame(message), TRACE));

        assertThat(sent.waitsForResult()).isTrue();
        assertThat(sent.field("branch_headers").fieldNames()).toIterable().containsExactlyInAnyOrder("TraceParent",
                "baggage", "x-trace-id");
    }

    @Test
    void keepsOnlyTheCorrelationIdOfUnsafeBaggage() throws Exception {
        for (String value : List.of("x".repeat(800), "&".repeat(150), "é", "FAILURE", "ONGOING")) {
            Call call = call(SUBMIT, json("{'gid': 'g'}"), Map.of("baggage", "txn.correlation_id=outer,a=" + value));
            assertThat(sent(call).field("branch_headers").path("baggage").asText())
                    .isEqualTo("txn.correlation_id=outer");
        }
    }

    @Test
    void leavesOtherRequestsUnchanged() throws Exception {
        HttpData plain = json("{'gid': 'g'}");
        for (Call call : List.of(call(SUBMIT, plain, Map.of()), call(Call.REST + "registerBranch", plain, TRACE),
                call(SUBMIT, json("{'gid': 'g', 'branch_headers': 1}"), TRACE),
                call(SUBMIT, json("{'gid': 'g', 'branch_headers': {}, 'Branch_Headers': {}}"), TRACE),
                call(SUBMIT, json("{'gid': 'g', 'branch_headers': {'a': '" + "<".repeat(130) + "'}}"), TRACE))) {
            assertThat(DtmTraceHeaders.propagate(call, 1024)).isSameAs(call.request());
        }
        Call traced = call(SUBMIT, plain, TRACE);
        assertThat(DtmTraceHeaders.propagate(traced, 0)).isSameAs(traced.request());
    }
}
