package io.holdfast.router.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RulesValidationTest {

    private static final String DOCUMENT = """
            \uFEFF // canary
            {"strategy": "weighted_hash", "default": "old",
             "rules": [{"merchant_id": ["m_1"], "upstream": "new", "weight": 100},
                       {"domain": "finance", "upstream": "third", "weight": 100}]}""";

    @Test
    void everyTruncationIsRejected() {
        for (int length = 0; length < DOCUMENT.length(); length++) {
            String truncated = DOCUMENT.substring(0, length);
            assertThatThrownBy(() -> Rules.validate(truncated)).as(truncated).isInstanceOf(RulesException.class);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"domain | \"domain\": \"d\",", "merchant_id | \"merchant_id\": \"m\",",
            "weight | ''"})
    void strategyIsStoredUnderTheNameThatEarlierRoutersAccept(String strategy, String condition) {
        String document = """
                {"strategy": "%s", "rules": [{%s "upstream": "new", "weight": 5}]}""".formatted(strategy, condition);

        assertThat(Rules.validate(document)).contains("weighted_hash").isEqualTo(Rules.parse(document).toJson());
    }

    @ParameterizedTest
    @CsvSource({"domain,1", "merchant_id,2", "weight,1"})
    void ruleThatContradictsTheStrategyIsRejected(String strategy, int rule) {
        assertThatThrownBy(() -> Rules.validate(DOCUMENT.replace("weighted_hash", strategy)))
                .hasMessageContainingAll("line 2", "contradicts rule " + rule);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\u00a0", "\u200b", "\ufffd"})
    void merchantThatCouldNeverMatchIsRejected(String character) {
        assertThatThrownBy(() -> Rules.validate(DOCUMENT.replace("m_1", "m_1" + character)))
                .hasMessageContainingAll("line 3", "contains the character");
    }
}
