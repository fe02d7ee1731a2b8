package io.holdfast.admission.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.holdfast.admission.audit.AuditLog;
import io.holdfast.admission.settings.FlowRule.ControlBehavior;
import io.holdfast.auth.Role;
import io.holdfast.config.ConfigException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Settings as people, Helm and Sentinel write them. */
class OrdinaryYamlTest {

    private static SettingsDocument parse(String text) {
        return SettingsParser.parse("test", text);
    }

    @Test
    void ownKeysOverrideMergedOnesAndTheFirstMergeWins() {
        assertThat(parse("""
                x-viewer: &viewer {role: viewer, sha256: []}
                x-service: &service {role: service, calls: [stock], topics: [a]}
                x-all: &all {tenants: [acme]}
                <<: *all
                tokens:
                  shop: {<<: [*service, *viewer], tenant: acme, topics: [b]}
                version: 1""").settings().tokens().values()).containsExactly(
                new NamedToken("shop", Role.SERVICE, "acme", Set.of(), Set.of(), Set.of("stock"), List.of("b")));
    }

    @Test
    void twentyThousandTokensWithSharedAnchorsLoadFromAFile(@TempDir Path data) throws Exception {
        StringBuilder text = new StringBuilder("x-service: &service {role: service, calls: [stock, pay]}\ntokens:\n");
        for (int n = 0; n < 20_000; n++) {
            text.append(String.format(Locale.ROOT, "  shop-%d:\n    <<: *service\n    sha256: \"%064x\"\n", n, n));
        }
        Path file = Files.writeString(data.resolve("settings.yaml"), text.append("version: 1\n"));

        try (SettingsReloader reloader = SettingsReloader.start(new FileSource(file), data, true,
                new AuditLog(InstantSource.system()),
                InstantSource.system())) {
            assertThat(reloader.live().current().tokens()).hasSize(20_000);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"[%1$s, %1$s, %1$s]", "{<<: [%1$s, %1$s], b: %1$s}"})
    void anAliasBombIsRefused(String level) {
        StringBuilder text = new StringBuilder("x-0: &a0 {a: 1}\n");
        for (int n = 1; n < 60; n++) {
            text.append("x-%s: &a%1$s %s\n".formatted(n, level.formatted("*a" + (n - 1))));
        }

        assertThatThrownBy(() -> parse(text + "version: 1")).isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("test line", "aliases");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            tokens: &a {b: *a} | contains itself
            tokens: &a {<<: *a} | contains itself
            tokens: {<<: {a: 1}, [b]: 1} | single value
            flow-rules: [{resource: a, count: 1e+999}] | a number from 0
            flow-rules: [{resource: a, count: 1, regex: true}] | regex
            flow-rules: [{resource: a, count: 1, strategy: 1, refResource: b}] | strategy
            flow-rules: [{resource: a, count: null}] | count
            """)
    void whatCannotBeHonoredIsRefused(String line, String problem) {
        assertThatThrownBy(() -> parse(line + "\nversion: 1")).isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("test line 1", problem);
    }

    @ParameterizedTest
    @CsvSource({"1e+06, 1000000", "1.0E7, 10000000", "2.5e-1, 0.25", ".5, 0.5", "+5, 5", "1.048576e+06, 1048576"})
    void numbersMayHaveAnExponent(String text, double count) {
        assertThat(parse("flow-rules: [{resource: '*', count: " + text + "}]\nversion: 1").settings().flowRules())
                .extracting(FlowRule::count).containsExactly(count);
    }

    @Test
    void sentinelsExportIsAValidSectionAndAValidDocument() {
        String rule = """
                \t{
                \t\t"app":"shop","clusterConfig":{"flowId":null,"thresholdType":0},"clusterMode":false,"count":40.0,
                \t\t"controlBehavior":null,"gmtCreate":1790000000000,"gmtModified":null,"grade":1.0,"id":4,"ip":"IP",
                \t\t"limitApp":"","port":8719,"refResource":null,"regex":false,"resource":"*","strategy":0,
                \t\t"warmUpPeriodSec":10,"maxQueueingTimeMs":500
                \t}""";
        String export = "[\n" + rule.replace("IP", "192.0.2.1") + ",\n" + rule.replace("IP", "192.0.2.2") + "\n]";

        for (String text : List.of(export, "flow-rules: " + export + "\nversion: 1")) {
            assertThat(parse(text).settings().flowRules())
                    .extracting(FlowRule::name, FlowRule::count, FlowRule::controlBehavior, FlowRule::warmUpPeriodSec,
                            FlowRule::maxQueueingTimeMs)
                    .containsExactly(tuple("*/default/QPS", 40.0, ControlBehavior.DEFAULT, 10, 500));
            assertThat(parse(text).warnings()).isEmpty();
        }
        assertThat(parse("[{\"resource\":\"GET:/orders/{id}\",\"count\":1}]").warnings()).singleElement().asString()
                .contains("no token is named GET:/orders/{id}");
    }

    @Test
    void aScheduleEntryThatHasEndedGetsAWarning() {
        String text = "schedule: [{from: YEAR-11-11 19:30, to: YEAR-11-12 02:00, zone: UTC, workers: 4}]\nversion: 1";

        assertThat(parse(text.replace("YEAR", "2999")).warnings()).isEmpty();
        assertThat(parse(text.replace("YEAR", "2020")).warnings()).singleElement().asString().contains("has ended");
    }
}
