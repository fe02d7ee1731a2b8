package io.holdfast.migration.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.router.rules.Rules;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Documents can be entered by hand and from etcd, in other forms than those of the steps. */
class StepTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '#', value = {
            "{} | null | false",
            "{'rules': [{'upstream': 'new', 'weight': 5}]} | 5% | true",
            "{'rules': [{'upstream': 'new', 'weight': 0}], 'default': 'old'} | 0% | false",
            "{'rules': [{'upstream': 'new', 'weight': 100}], 'default': 'new'} | drain | true",
            "{'default': 'new'} | drain | true",
            "{'rules': [{'upstream': 'old', 'weight': 95}], 'default': 'new'} | 5% | true",
            "{'rules': [{'upstream': 'old', 'weight': 100}]} | null | false",
            "{'rules': [{'merchant_id': 'm', 'upstream': 'new', 'weight': 100}]} | 0% | true",
            "{'rules': [{'upstream': 'new', 'weight': 0}], 'shadow': {'upstream': 'new', 'weight': 100}} | shadow | false",
            "{'rules': [{'upstream': 'new', 'weight': 5}], 'shadow': {'upstream': 'new', 'weight': 100}} | 5% | true"})
    void aDocumentStandsForTheShareOfTheNewSide(String document, String step, boolean sendsToNew) {
        Rules rules = Rules.parse(document.replace('\'', '"'));
        assertThat(String.valueOf(Step.of(rules, "new"))).isEqualTo(step);
        assertThat(Step.sendsTo(rules, "new")).isEqualTo(sendsToNew);
    }
}
