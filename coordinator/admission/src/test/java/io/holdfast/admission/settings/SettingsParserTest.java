package io.holdfast.admission.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.holdfast.auth.Role;
import io.holdfast.config.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingsParserTest {

    private static final String HASH = "ab".repeat(32);

    private static SettingsDocument parse(String text) {
        return SettingsParser.parse("test", text.replace("HASH", HASH));
    }

    private static String example() throws IOException {
        String page = Files.readString(Path.of("../../docs/operations/settings.md"));
        int start = page.indexOf("tenants: [");
        return page.substring(start, page.indexOf("```", start)).strip();
    }

    @Test
    void manualExampleIsValid() throws IOException {
        SettingsDocument document = parse(example());

        assertThat(document.warnings()).allMatch(warning -> warning.contains("the period has ended"));
        assertThat(document.settings().participantLimits()).isEqualTo(Map.of("bank:8080", 20));
        assertThat(parse(example().replace("\n", "\r\n") + "\r\n")).isEqualTo(document);
    }

    @Test
    @Tag("extended")
    void everyTruncationIsRefused() throws IOException {
        String text = example();
        for (int length = 0; length < text.length(); length++) {
            String part = text.substring(0, length);
            assertThatThrownBy(() -> parse(part), "%s", part).isInstanceOf(ConfigException.class);
        }
    }

    @Test
    void versionMustBeLastUnlessBracesEncloseTheDocument() {
        assertThatThrownBy(() -> parse("version: 1\ntenants: [a]")).hasMessageContaining("must be the last");
        assertThat(parse("{\"version\": 1, \"tenants\": [\"a\"]}").settings().tenants()).containsExactly("a");
    }

    @Test
    void emptyCallsGrantNothing() {
        assertThat(
                parse("tokens: {a: {role: service, sha256: HASH, calls: }}\nversion: 1").settings().tokens().values())
                .containsExactly(new NamedToken("a", Role.SERVICE, null, Set.of(HASH), Set.of(), Set.of(), List.of()));
    }

    @Test
    void sentinelRuleWithUnusedWarmUpHasOneWarning() {
        SettingsDocument document = parse(
                """
                        tokens: {order-create-api: {role: service, sha256: HASH}}
                        flow-rules: [{resource: order-create-api, grade: 1, count: 1500, controlBehavior: 2, warmUpPeriodSec: 30}]
                        version: 1""");

        assertThat(document.settings().flowRules())
                .extracting(FlowRule::name, FlowRule::count, FlowRule::controlBehavior, FlowRule::warmUpPeriodSec,
                        FlowRule::maxQueueingTimeMs)
                .containsExactly(
                        tuple("order-create-api/default/QPS", 1500.0, FlowRule.ControlBehavior.RATE_LIMITER, 30, 500));
        assertThat(document.warnings()).singleElement().asString()
                .endsWith("warmUpPeriodSec has no effect here; write WARM_UP_RATE_LIMITER");
    }

    @Test
    void newerFieldsAreSkippedButDisableCredentials() {
        SettingsDocument document = parse("""
                tokens: {a: {role: admin, sha256: HASH, branches: [stock], until: noon}}
                jwt: {mfa: true}
                flow-rules: [{resource: a, count: 1, burst: 2}]
                version: 2""");

        assertThat(document.settings().tokens().values())
                .containsExactly(new NamedToken("a", Role.ADMIN, null, Set.of(), Set.of("stock"), null, List.of()));
        assertThat(parse("tokens: {a: {role: admin, sha256: [], branches: [stock]}}\nversion: 1").settings().tokens())
                .isEqualTo(document.settings().tokens());
        assertThat(document.settings().jwt()).isNull();
        assertThat(document.settings().flowRules()).hasSize(1);
        assertThat(document.warnings()).anyMatch(warning -> warning.contains("the token is disabled"));
    }

    @Test
    void serverWithoutTokenRefusesNamedTokens() {
        assertThatThrownBy(() -> SettingsParser.parse("test", example(), false))
                .hasMessageContaining("tokens: requires token");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            tenant: [a] | tenant: unknown field
            tenants: [no] | quote it
            tenants: [acme, Acme] | tenants[1]
            tenants: ["10.0.0.5"] | is an IP address
            tokens: {root: {role: admin, sha256: HASH}} | reserved
            tokens: {a: {role: boss, sha256: HASH}} | tokens.a.role
            tokens: {a: {role: viewer, role: admin, sha256: HASH}} | set twice
            tokens: {a: {role: viewer, sha256: hf_HASH}} | not the token itself
            tokens: {a: {role: viewer, hf_HASH}} | unknown field
            tokens: {a: {role: viewer, sha256: HASH, tenant: }} | tokens.a.tenant: has no value
            tokens: {a: {role: viewer, sha256: HASH, tenant: b}} | listed in tenants
            tokens: {a: {role: viewer, sha256: HASH}, b: {role: admin, sha256: HASH}} | belongs to a
            tokens: {a: {role: service, sha256: HASH, branches: [holdfast-commit]}} | cannot be reserved
            flow-rules: [{resource: a, count: 1.500}] | thousands
            flow-rules: [{resource: a, count: 1,500}] | unknown field
            flow-rules: [{resource: a, count: 1}, {resource: a, count: 2}] | a/default/QPS
            tokens: {a: {role: operator, sha256: HASH, topics: [a]}} | cannot restrict this role
            flow-rules: [{resource: a, count: 2, controlBehavior: 2, maxQueueingTimeMs: 6000}, {resource: "*", count: 5}] | same transactions
            participants: {"bank:99999": {maxConcurrentCalls: 1}} | HOST[:PORT]
            participants: {"http://bank": {maxConcurrentCalls: 1}} | HOST[:PORT]
            jwt: {issuer: a, audience: b, jwksUri: "http://login.example"} | https
            jwt: {issuer: a, audience: b, jwksUri: "https://login.example", roles: {a: admin}} | jwt.roles.a
            """)
    void refusalNamesTheLineButNoSecret(String line, String problem) {
        assertThatThrownBy(() -> parse("\n" + line + "\nversion: 1")).hasMessageContainingAll("test line 2", problem)
                .hasMessageNotContaining(HASH);
    }
}
