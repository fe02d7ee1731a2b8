package io.holdfast.router.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.holdfast.components.Python;
import io.holdfast.router.internal.json.Json;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RulesTest {

    private static final String SERVICE = "order-service";

    /** As an operator saves it on Windows, with comments. */
    private static final String WRITTEN = """
            \uFEFF{
              # one merchant first
              "version": "20240520-01", "strategy": "weighted_hash",
              "rules": [
                {"merchant_id": "m_1001", "upstream": "new", "weight": "100"}, // our own
                {"domain": ["finance", "tax"], "upstream": "new", "weight": 80},
                {"upstream": "new", "weight": 5.00},
              ],
              "default": "old"
            }
            """.replace("\n", "\r\n");

    private static double share(Rules rules, @Nullable String merchant, @Nullable String domain) {
        return IntStream.range(0, 100_000)
                .filter(user -> "new".equals(rules.choose(SERVICE, "u" + user, merchant, domain).upstream())).count()
                / 1_000.0;
    }

    @Test
    void oneRuleDecides() {
        Rules rules = Rules.parse(WRITTEN);

        assertThat(share(rules, "m_1001", "finance")).isEqualTo(100);
        assertThat(share(rules, "m_1", "finance")).isCloseTo(80, within(0.5));
        assertThat(share(rules, null, "tax")).isCloseTo(80, within(0.5));
        assertThat(share(rules, null, null)).isCloseTo(5, within(0.3));
        assertThat(rules.choose(SERVICE, "u1", "m_1001", null).why()).contains("merchant m_1001", "100%");
    }

    @Test
    void aLargerShareMovesNobodyBack() {
        Rules five = Rules.parse("{\"rules\": [{\"upstream\": \"new\", \"weight\": 5}]}");
        Rules twenty = five.with("", new Share("new", 2_000), null, null);
        for (int user = 0; user < 20_000; user++) {
            if (five.choose(SERVICE, "u" + user, null, null).upstream() != null) {
                assertThat(twenty.choose(SERVICE, "u" + user, null, null).upstream()).isEqualTo("new");
            }
        }
    }

    @Test
    void whatIsWrittenIsReadAgain() {
        Rules rules = Rules.parse(WRITTEN).with("next", new Share("new", 1), "old", new Share("new", 10_000));

        Rules read = Rules.parse(rules.toJson());

        assertThat(read.toJson()).isEqualTo(rules.toJson()).contains("\"weight\":0.01", "[\"finance\",\"tax\"]");
        assertThat(read.rules()).isEqualTo(rules.rules());
        assertThat(Rules.parse(Rules.NONE.toJson()).choose(SERVICE, "u", "m", "d").upstream()).isNull();
        assertThat(Rules.parse(" \n").rules()).isEmpty();
    }

    /** {@code \\n} stands for the end of a line. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', value = {
            "{\"rules\": [\\n{\"merchant\": \"m\", \"upstream\": \"a\", \"weight\": 1}]} | line 2, merchant | merchant_id",
            "{\"rules\": [{\"upstream\": \"a\", \"weight\": 101}]} | line 1, weight | 0 to 100",
            "{\"rules\": [{\"upstream\": \"a\", \"weight\": \"5,5\"}]} | line 1, weight | 0 to 100",
            "{\"rules\": [{\"upstream\": \"a\", \"weight\": 0.001}]} | line 1, weight | 0.01",
            "{\"rules\": [{\"upstream\": \"a\"}]} | line 1, rule 1 | weight is missing",
            "{\"rules\": [{\"merchant_id\": null, \"upstream\": \"a\", \"weight\": 1}]} | merchant_id | name",
            "{\"rules\": [{\"upstream\": \"a\", \"weight\": 1},\\n{\"upstream\": \"b\", \"weight\": 1}]} | line 2 | on line 1",
            "{\"rules\": [{\"domain\": [\"d\", \"d\"], \"upstream\": \"a\", \"weight\": 1}]} | domain d | one",
            "{\"default\": \"a\", \"default\": \"b\"} | line 1 | default",
            "{\"defualt\": \"a\"} | defualt | allowed: version",
            "{\"strategy\": \"random\"} | strategy | weighted_hash",
            "[] | line 1 | {...}", "{} {} | line 1 | one object", "{\"rules\": [ | line 1 | JSON"})
    void aDocumentIsRefusedWithLineAndField(String document, String where, String allowed) {
        assertThatThrownBy(() -> Rules.parse(document.replace("\\n", "\n"))).isInstanceOf(RulesException.class)
                .hasMessageContaining(where).hasMessageContaining(allowed);
    }

    /** docs/router-vectors.json says where keys are, for other languages. */
    @Test
    void keysAreWhereTheVectorsSay() throws Exception {
        Path file = Path.of(System.getProperty("holdfast.root"), "docs/router-vectors.json");
        List<Map<String, Object>> vectors = Json.objects(Json.readObject(Files.readString(file)).get("vectors"));

        assertThat(vectors).hasSizeGreaterThan(20).allSatisfy(vector -> assertThat(
                Rules.bucket(Json.text(vector, "service"), Json.text(vector, "key")))
                .isEqualTo(Integer.parseInt(Json.text(vector, "bucket"))));
        String program = """
                import hashlib, json, sys
                for v in json.load(open(sys.argv[1], encoding="utf-8"))["vectors"]:
                    hash = hashlib.sha256((v["service"] + "\\n" + v["key"]).encode()).digest()
                    assert int.from_bytes(hash[:4], "big") * 10000 >> 32 == v["bucket"], v
                print("same")
                """;
        Process python = Python.with("hashlib").process("-c", program, file.toString())
                .redirectErrorStream(true).start();
        assertThat(new String(python.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .isEqualToIgnoringWhitespace("same");
    }

    @Test
    void aHundredThousandMerchantsAreLookedUpAtOnce() {
        StringBuilder document = new StringBuilder("{\"rules\": [{\"merchant_id\": [\"m0\"");
        IntStream.range(1, 100_000).forEach(merchant -> document.append(",\"m").append(merchant).append('"'));
        Rules rules = Rules.parse(document.append("], \"upstream\": \"new\", \"weight\": 50}]}").toString());

        Rules single = Rules
                .parse("{\"rules\": [{\"merchant_id\": [\"m99999\"], \"upstream\": \"new\", \"weight\": 50}]}");

        // A scan would take hundreds of times as long.
        long baseline = fastestLookupNanos(single);
        assertThat(fastestLookupNanos(rules)).isLessThan(30 * baseline);
    }

    /** Unlike a percentile, the minimum does not depend on the load of the machine. */
    private static long fastestLookupNanos(Rules rules) {
        return IntStream.range(0, 50_000).mapToLong(user -> {
            long began = System.nanoTime();
            rules.choose(SERVICE, "u" + user, "m99999", null);
            return System.nanoTime() - began;
        }).min().orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({"NaN", "-Infinity", "+5"})
    void syntaxErrorsDoNotRecommendParserOptions(String weight) {
        assertThatThrownBy(() -> Rules.validate("{\"rules\": [{\"weight\": " + weight + "}]}"))
                .hasMessageContaining("invalid JSON").hasMessageNotContaining("Feature");
    }

    @Test
    void aStepKeepsTheFormOfConditions() {
        Rules rules = Rules
                .parse("""
                        {"rules": [{"merchant_id": ["m"], "upstream": "new", "weight": 1}, {"domain": "d", "upstream": "new", "weight": 1}]}""");

        assertThat(rules.with("2", null, null, null).toJson()).contains("\"merchant_id\":[\"m\"]", "\"domain\":\"d\"");
    }
}
