package io.holdfast.ingress.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.admin.json.ApiJson;
import io.holdfast.api.Decision;
import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.api.TransactionKind;
import io.holdfast.core.Branch.Progress;
import io.holdfast.core.Command.OperatorAction;
import io.holdfast.node.testing.TestServer;
import io.holdfast.protocol.Answers;
import java.net.http.HttpRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The document says what the code does: the same endpoints, fields and names. */
class OpenApiDocumentTest {

    private static final Set<String> REQUESTS = Set.of("BeginRequest", "SagaRequest", "CallPolicy", "Branch",
            "RegisterRequest", "SignInRequest",
            "DecisionRequest", "PrepareRequest", "ResolveRequest", "SignalRequest", "HeartbeatRequest",
            "OperatorRequest",
            "OperatorBatchRequest", "OperatorFilter");

    @Test
    void everyOperationOfTheDocumentIsServed() {
        try (TestServer server = TestServer.starting(null)) {
            for (String operation : TestServer.CONTRACT.operations()) {
                String path = operation.substring(operation.indexOf(' ') + 1).replace("{gid}", "g")
                        .replace("{branchId}", "b")
                        .replace("{action}", "retry").replace("{name}", "b").replace("{id}", "n");
                String method = operation.substring(0, operation.indexOf(' '));
                String answer = server.send(server.request(path).method(method, method.equals("POST")
                        ? HttpRequest.BodyPublishers.ofString("{}")
                        : HttpRequest.BodyPublishers.noBody())).text();
                assertThat(answer).as(operation).doesNotContain("no_such_endpoint", "method_not_allowed");
            }
            assertThat(server.get("/openapi.json").json().path("openapi").asText()).isEqualTo("3.0.3");
        }
    }

    @Test
    void requestsHaveTheFieldsThatAreRead() {
        assertThat(TestServer.CONTRACT.fields("BeginRequest")).isEqualTo(sorted(RequestJson.BEGIN));
        assertThat(TestServer.CONTRACT.fields("SagaRequest")).isEqualTo(sorted(RequestJson.SAGA));
        assertThat(TestServer.CONTRACT.fields("CallPolicy")).isEqualTo(sorted(RequestJson.POLICY));
        assertThat(TestServer.CONTRACT.fields("Branch")).isEqualTo(sorted(RequestJson.BRANCH));
        assertThat(TestServer.CONTRACT.fields("RegisterRequest")).isEqualTo(sorted(RequestJson.REGISTER));
        assertThat(TestServer.CONTRACT.fields("DecisionRequest")).isEqualTo(sorted(RequestJson.DECISION));
        assertThat(TestServer.CONTRACT.fields("PrepareRequest")).isEqualTo(sorted(RequestJson.PREPARE));
        assertThat(TestServer.CONTRACT.fields("ResolveRequest")).isEqualTo(sorted(RequestJson.RESOLVE));
        assertThat(TestServer.CONTRACT.fields("SignalRequest")).isEqualTo(sorted(RequestJson.SIGNAL));
        assertThat(TestServer.CONTRACT.fields("HeartbeatRequest")).isEqualTo(sorted(RequestJson.HEARTBEAT));
        assertThat(TestServer.CONTRACT.fields("OperatorRequest")).isEqualTo(sorted(RequestJson.OPERATOR));
        assertThat(TestServer.CONTRACT.fields("OperatorBatchRequest")).isEqualTo(sorted(RequestJson.BATCH));
        assertThat(TestServer.CONTRACT.fields("OperatorFilter")).isEqualTo(sorted(RequestJson.FILTER));
    }

    @Test
    void enumerationsHaveTheirNames() throws Exception {
        JsonNode schemas = Answers.JSON.readTree(OpenApiDocument.read())
                .at("/components/schemas");
        assertNames(schemas, "State", State.values(), State::name);
        assertNames(schemas, "Mode", Mode.values(), ApiJson::name);
        assertNames(schemas, "Kind", TransactionKind.values(), TransactionKind::wireName);
        assertNames(schemas, "Decision", Decision.values(), ApiJson::name);
        assertNames(schemas, "OperatorAction", OperatorAction.values(), ApiJson::name);
        assertNames(schemas, "Progress", Progress.values(), ApiJson::name);
    }

    /** The generator for Go makes a constant of each, and all constants of a package share one space of names. */
    @Test
    void constantsOfGeneratedClientsHaveNamesOfTheirOwn() throws Exception {
        List<String> names = new ArrayList<>();
        for (JsonNode schema : Answers.JSON.readTree(OpenApiDocument.read()).at("/components/schemas")) {
            JsonNode named = schema.has("x-enum-varnames") ? schema.path("x-enum-varnames") : schema.path("enum");
            assertThat(named.size()).isEqualTo(schema.path("enum").size());
            named.forEach(name -> names.add(name.asText().toUpperCase(Locale.ROOT)));
        }
        assertThat(names).contains("CONFIRM", "CALL_CONFIRM", "TRYING").doesNotHaveDuplicates();
    }

    /** Generated clients refuse a field that they do not know, unless the document says that there may be others. */
    @Test
    void answersMayGetMoreFields() throws Exception {
        for (Map.Entry<String, JsonNode> schema : Answers.JSON.readTree(OpenApiDocument.read())
                .at("/components/schemas").properties()) {
            if (schema.getValue().has("properties")) {
                boolean isOfARequest = REQUESTS.contains(schema.getKey());
                assertThat(schema.getValue().path("additionalProperties").asBoolean(isOfARequest)).as(schema.getKey())
                        .isEqualTo(!isOfARequest);
            }
        }
    }

    private static <E> void assertNames(JsonNode schemas, String schema, E[] values, Function<E, String> name) {
        assertThat(schemas.path(schema).path("enum")).extracting(JsonNode::asText)
                .containsExactlyElementsOf(Arrays.stream(values).map(name).toList());
    }

    private static Set<String> sorted(Set<String> names) {
        return new TreeSet<>(names);
    }
}
