package io.holdfast.admission.access;

import static io.holdfast.node.testing.TestTokens.as;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.auth.Principal;
import io.holdfast.auth.Role;
import io.holdfast.core.Command;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator.Page;
import io.holdfast.engine.Coordinator.TransactionView;
import io.holdfast.node.testing.TestServer;
import io.holdfast.node.testing.TestTokens;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class GrantsTest {

    @AutoClose
    private final TestServer server = TestServer.secured(new LiveSettings(
            TestTokens.settings(TestTokens.token("orders", Role.SERVICE, null, Set.of("stock")))));

    private TestServer.Answer post(String path, String json, String token) {
        return server.post(path, json.replace('\'', '"'), as(token));
    }

    private void accept(String endpoint, String json, String token) {
        TestServer.Answer answer = post("/api/dtmsvr/" + endpoint, json, token);
        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
    }

    @Test
    void labelNamesTheTokenOfEachRequestOnASharedConnection() {
        String labels = IntStream.range(0, 16).mapToObj(i -> "'l" + i + "':'v'").collect(Collectors.joining(","));
        assertThat(post("/api/v1/transactions", "{'labels':{" + labels + "}}", "service").status()).isEqualTo(201);
        post("/api/v1/transactions", "{'labels':{'holdfast.service':'service'}}", "orders");
        assertThat(post("/api/v1/transactions", "{}", "viewer").status()).isEqualTo(403);
        post("/api/dtmsvr/prepare", "{'gid':'g','trans_type':'tcc'}", "operator");

        assertThat(server.coordinator.commands())
                .map(command -> ((Command.Begin) command).attributes().label(Principal.SERVICE_LABEL))
                .containsExactly("service", "orders", "operator");
    }

    @Test
    void callsAreCheckedAtBeginAndRegister() {
        String saga = "{'gid':'s','trans_type':'saga','payloads':[''],'steps':[{'action':'branch:stock','compensate':'branch:NAME'}]}";
        String branch = "{'gid':'t','trans_type':'tcc','branch_id':'01','confirm':'branch:NAME','cancel':'branch:NAME'}";
        post("/api/dtmsvr/prepare", "{'gid':'t','trans_type':'tcc'}", "orders");

        Map.of("/api/dtmsvr/submit", saga, "/api/dtmsvr/registerBranch", branch).forEach((path, body) -> {
            TestServer.Answer denied = post(path, body.replace("NAME", "pay@db"), "orders");
            assertThat(denied.message()).contains("token orders may not call the branch pay");
            assertThat(denied.status()).isEqualTo(403);
            assertThat(post(path, body.replace("NAME", "stock"), "orders").status()).isEqualTo(200);
        });
        assertThat(server.coordinator.commands()).hasSize(3);
    }

    @Test
    void traceHeadersOfASubmitKeepTheHeaderThatSelectsTheTenant() {
        for (String type : List.of("tcc", "msg")) {
            String request = "{'gid':'%1$s','trans_type':'%1$s','branch_headers':{'%2$s':'a=1'}"
                    + (type.equals("msg") ? ",'steps':[{'action':'http://127.0.0.1/a'}]}" : "}");
            accept("prepare", String.format(Locale.ROOT, request, type, "X-Request-Id':'1','X-Shop"), "service");
            accept("submit", String.format(Locale.ROOT, request, type, "baggage"), "service");

            assertThat(server.get("/api/dtmsvr/query?gid=" + type, as("service")).text()).contains("X-Shop",
                    "X-Request-Id", "baggage");
        }
    }

    @Test
    void leaderWithoutSettingsRejectsATrustedPeerOfANodeWithTenants() {
        try (TestServer leader = TestServer.secured(LiveSettings.NONE)) {
            assertThat(leader.get("/api/dtmsvr/newGid", "Authorization", "Bearer " + TestServer.TOKEN,
                    "holdfast-trusted-peer", "127.0.0.1", "holdfast-has-tenants", "true").message())
                    .contains("no settings");
        }
    }

    @Test
    void callsAreCheckedAtSubscription() {
        assertThat(server.get("/api/dtmsvr/subscribe?topic=a&url=branch:pay", as("orders")).message())
                .contains("may not call the branch pay");
    }

    @Test
    void viewerSeesNoCredentialsInReasonsOrHeaders() {
        accept("prepare", "{'gid':'t','trans_type':'tcc','branch_headers':{'X-Auth':'s3cret'}}", "service");
        accept("abort", "{'gid':'t','trans_type':'tcc','rollback_reason':'EOF: dtm=http%3A%2F%2Fgo%3As3cret%40host'}",
                "service");

        assertThat(server.get("/api/dtmsvr/query?gid=t", as("viewer")).text()).contains("EOF", "X-Auth")
                .doesNotContain("s3cret");
    }

    @Test
    void tenantCannotSubscribeWithARouteOrAGid() {
        for (String url : List.of("branch:stock/zeta", "http://127.0.0.1/pay%3FGID%3Dzeta:1")) {
            TestServer.Answer denied = server.get("/api/dtmsvr/subscribe?topic=acme:a&url=" + url, as("acme-service"));
            assertThat(denied.status()).isEqualTo(403);
            assertThat(denied.message()).contains("a subscriber of tenant acme");
        }
    }

    @Test
    void viewerSeesNeitherPayloadsNorWorkflowInputsAndResults() {
        String secret = "card4111";
        accept("submit",
                "{'gid':'s','trans_type':'saga','payloads':['card4111'],'steps':[{'action':'http://127.0.0.1/a','compensate':''}]}",
                "service");
        accept("prepareWorkflow",
                "{'gid':'w','trans_type':'workflow','query_prepared':'http://127.0.0.1/resume','custom_data':'{\\'name\\':\\'n\\',\\'data\\':\\'card4111\\'}'}",
                "service");
        accept("submit", "{'gid':'w','trans_type':'workflow','req_extra':{'status':'succeed','result':'card4111'}}",
                "service");
        Transaction saga = Objects.requireNonNull(server.coordinator.peek("s").join());
        server.coordinator
                .knows(new TransactionView(saga, List.of(), List.of(secret.getBytes(StandardCharsets.UTF_8)), 0));
        server.coordinator.lists(new Page(List.of(Objects.requireNonNull(server.coordinator.peek("w").join())), ""));

        for (String path : List.of("dtmsvr/query?gid=s", "dtmsvr/query?gid=w", "dtmsvr/all", "dtmsvr/all?gid=w",
                "v1/transactions/w")) {
            assertThat(server.get("/api/" + path, as("operator")).text()).as(path).contains(secret);
            assertThat(server.get("/api/" + path, as("viewer")).text()).as(path).contains("\"gid\"")
                    .doesNotContain(secret, "bin_data");
        }
    }

    @Test
    void expiredWaitOfAViewerReleasesItsWatcher() {
        post("/api/v1/transactions", "{'gid':'g'}", "service");
        server.get("/api/v1/transactions/g/wait?timeoutMillis=1", as("viewer"));
        assertThat(server.coordinator.end()).isCancelled();
    }

    @Test
    void headersOfASubmitKeepTheEnclosingTransaction() {
        accept("prepare", "{'gid':'inner','trans_type':'tcc','branch_headers':{'baggage':'txn.correlation_id=outer'}}",
                "service");
        accept("submit", "{'gid':'inner','trans_type':'tcc','branch_headers':{'x':'1'}}", "service");

        assertThat(server.get("/api/dtmsvr/query?gid=inner", as("service")).text())
                .contains("txn.correlation_id=outer");
    }
}
