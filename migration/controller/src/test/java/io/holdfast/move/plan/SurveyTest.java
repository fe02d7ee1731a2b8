package io.holdfast.move.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.migration.settings.Keys;
import io.holdfast.move.EngineMock;
import io.holdfast.router.internal.dtm.DtmClient;
import io.holdfast.router.internal.dtm.Http;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SurveyTest {

    @Test
    void reportsRejectionsBeyondTheFirstPage() throws Exception {
        try (EngineMock dtm = new EngineMock(); EngineMock holdfast = new EngineMock()) {
            dtm.answers.put("all?limit=1000&position=", Map.of("next_position", "2"));
            dtm.answers.put("all?limit=1000&position=2",
                    Map.of("transactions", List.of(Map.of("gid", "rare"), Map.of("gid", "expired"))));
            dtm.answers.put("query?gid=rare",
                    Map.of("transaction",
                            Map.of("gid", "rare", "trans_type", "workflow", "custom_data", "{\"name\": \"monthly\"}"),
                            "branches", List.of()));
            holdfast.status = 400;
            holdfast.answers.put("/api/v1/migration/import", Map.of("message", "too large"));
            Survey survey = new Survey(client(dtm), client(holdfast), List.of("workflow:monthly", "/typo"), Keys.NONE);

            survey.run(Long.MAX_VALUE);

            assertThat(survey.rejections()).containsExactly(new Survey.Group(1, "rare", "too large"));
            assertThat(survey.flows()).extracting(Survey.Group::text).containsExactly("workflow workflow:monthly");
            assertThat(survey.unmatchedFlows()).containsExactly("/typo");
        }
    }

    private static DtmClient client(EngineMock engine) {
        return new DtmClient(new Http(engine.url(), ""));
    }
}
