package io.holdfast.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.client.BlockingWebClient;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.Route;
import io.holdfast.auth.OperationClass;
import io.holdfast.ingress.http.ServerOperations;
import io.holdfast.node.testing.TestServer;
import io.holdfast.rpc.v1.StreamRequest;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerOperationsTest {

    /** The endpoints that need no credentials. */
    static final String OPEN = "\\w+ /health/.*|(GET|HEAD) /console(/.*)?|(POST|DELETE) /api/v1/session";
    /** Stated independently of the table, so that granting another endpoint takes two deliberate changes. */
    private static final Pattern GRANTED = Pattern.compile(OPEN + "|\\w+ /(api/ping|api/json-rpc)"
            + "|POST /api/v1/(gids|sagas|heartbeats|transactions(/x/(branches|decision|prepare|resolve|block|signals))?)"
            + "|GET /api/v1/transactions/x(/wait|/events)?"
            + "|(?i:\\w+ /(api/dtmsvr|dtmgimp.Dtm)/(version|newGid|query|prepare(Workflow)?|submit|abort|register\\w*Branch))"
            + "|POST /holdfast.v1.Coordinator/(NewGids|Begin|Register|Bind|Decide|Prepare|Resolve|Signal|AwaitSignal|ReportResult|Get|Wait|Watch|Heartbeat|Try|VerifyContext|Hello|Connect)");

    /** Armeria binds gRPC methods and ping for every HTTP method. */
    static Set<HttpMethod> methods(Route route) {
        return route.methods().containsAll(HttpMethod.knownMethods()) ? Set.of(HttpMethod.POST) : route.methods();
    }

    @Test
    void everyEndpointIsClassified() {
        try (TestServer server = TestServer.ready()) {
            assertThat(server.server.httpPort().routes()).hasSizeGreaterThan(50);
            assertThat(server.server.httpPort().routes().stream().flatMap(route -> methods(route).stream()
                    .filter(method -> !ServerOperations.TABLE.lists(method, route.patternString()))
                    .map(method -> method + " " + route.patternString()))).as("endpoints missing from ServerOperations")
                    .isEmpty();
        }
    }

    /** Whoever may open the stream is granted all of these. */
    @Test
    void connectStreamCarriesOnlyTransactionOperations() {
        assertThat(StreamRequest.getDescriptor().getOneofs().getFirst().getFields())
                .filteredOn(field -> !field.getName().equals("ping")).isNotEmpty()
                .allSatisfy(field -> assertThat(ServerOperations.TABLE.classify(HttpMethod.POST,
                        "/holdfast.v1.Coordinator/" + field.getMessageType().getName().replace("Request", "")))
                        .isIn(OperationClass.TRANSACTION, OperationClass.QUERY));
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1,true", "10.0.0.0/8,false"})
    void onlyTrustedPeersAreAdmittedAndOnlyToTransactions(String network, boolean isTrusted) {
        try (TestServer server = TestServer.trusting(network, Map.of())) {
            server.coordinator.end().complete(null);
            BlockingWebClient client = BlockingWebClient.of(server.server.url());
            for (Route route : server.server.httpPort().routes()) {
                String path = route.patternString().replaceAll(":\\w+", "x");
                for (HttpMethod method : methods(route)) {
                    boolean isGranted = isTrusted
                            ? GRANTED.matcher(method + " " + path).matches()
                            : (method + " " + path).matches(OPEN);
                    assertThat(client.execute(RequestHeaders.of(method, path)).status().code() != 401)
                            .as("%s %s is admitted", method, path).isEqualTo(isGranted);
                }
            }
        }
    }
}
