package io.holdfast.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import org.junit.jupiter.api.Test;

class RecommendationsTest {

    @Test
    void namesEachApplicationOfAnyNodeOnce() throws Exception {
        assertThat(Recommendations.of(new ObjectMapper().readTree("""
                {"nodes": [{"leader": true}, {"applicationsWithoutAgent": ["shop"]}, {"reachable": false},
                           {"applicationsWithoutAgent": ["bank", "shop"]}]}""")))
                .singleElement().extracting(Finding::message).asString().endsWith(": bank, shop.");
    }

    @Test
    void recommendsNothingWithoutSuchApplications() throws Exception {
        assertThat(Recommendations.of(new ObjectMapper().readTree("{\"nodes\": [{\"seata\": true}]}"))).isEmpty();
    }
}
