package io.holdfast.ingress.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.admission.settings.FlowRule;
import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.admission.settings.Settings;
import io.holdfast.admission.settings.SettingsParser;
import io.holdfast.auth.Role;
import io.holdfast.node.testing.TestServer;
import io.holdfast.node.testing.TestTokens;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class TenantEndpointsTest {

    private final Settings tokens = TestTokens.settings(TestTokens.token("zeta-shop", Role.SERVICE, "zeta", null));
    @AutoClose
    private final TestServer server = TestServer
            .secured(new LiveSettings(new Settings(tokens.tenants(), tokens.tokens(),
                    List.of(rule("*", "default"), rule("*", "other"), rule("service", "acme"), rule("service", "zeta"),
                            rule("zeta-shop", "other")),
                    Map.of(), List.of(), null)));

    private static FlowRule rule(String resource, String limitApp) {
        return SettingsParser
                .parse("test",
                        "[{resource: '%s', limitApp: %s, grade: THREAD, count: 10}]".formatted(resource, limitApp))
                .settings().flowRules().getFirst();
    }

    @Test
    void reportOfATenantDoesNotDependOnOtherTenants() {
        begin("acme:1");
        JsonNode own = get("tenants", "acme-viewer");
        begin("zeta:1");
        begin("zeta:2");

        assertThat(get("tenants", "acme-viewer")).isEqualTo(own);
        assertThat(own.toString()).doesNotContain("zeta");
        assertThat(own.path("flowRules").findValuesAsText("name")).containsExactly("*/default/THREAD", "*/other/THREAD",
                "service/acme/THREAD");
        assertThat(own.path("flowRules").get(0).toString()).startsWith("""
                {"name":"*/default/THREAD","resource":"*","limitApp":"default","grade":"THREAD","count":10.0,\
                "controlBehavior":"DEFAULT","warmUpPeriodSec":10,"maxQueueingTimeMs":500,"usage":""");
        assertThat(own.findValuesAsText("passed")).containsExactly("1", "1");
        assertThat(get("tenants", "viewer").findValuesAsText("passed")).containsExactly("1", "2", "3", "3", "1", "2",
                "0");
    }

    @Test
    void topicsArePagedWithinTheTenant() {
        for (String topic : List.of("a", "acme:1", "acme:2", "zeta:1")) {
            assertThat(server.get("/api/dtmsvr/subscribe?url=http://127.0.0.1/s&remark=%22%3Cb%3E&topic=" + topic,
                    TestTokens.as("admin")).status()).isEqualTo(200);
        }
        JsonNode first = get("topics?limit=1", "acme-viewer");
        JsonNode last = get("topics?limit=1&cursor=" + first.path("nextCursor").asText(), "acme-viewer");

        assertThat(first.findValuesAsText("name")).containsExactly("acme:1");
        assertThat(first.findValuesAsText("remark")).containsExactly("\"<b>");
        assertThat(last.findValuesAsText("name")).containsExactly("acme:2");
        assertThat(last.has("nextCursor")).isFalse();
        assertThat(get("topics?cursor=zeta", "acme-viewer").path("topics")).isEmpty();
        assertThat(get("topics", "viewer").path("topics")).hasSize(4);
    }

    private void begin(String gid) {
        assertThat(server.post("/api/v1/transactions", "{\"gid\":\"" + gid + "\"}", TestTokens.as("service")).status())
                .isEqualTo(201);
    }

    private JsonNode get(String path, String token) {
        TestServer.Answer answer = server.get("/api/v1/" + path, TestTokens.as(token));
        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
        return answer.json();
    }
}
