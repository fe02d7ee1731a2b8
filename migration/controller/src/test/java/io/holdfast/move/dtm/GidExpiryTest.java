package io.holdfast.move.dtm;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.migration.dtm.GidExpiry;
import io.holdfast.move.EngineMock;
import io.holdfast.router.internal.dtm.DtmClient;
import io.holdfast.router.internal.dtm.Http;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

@SuppressWarnings("deprecation") // uses the router's implementation types
class GidExpiryTest {

    private static Optional<Long> estimate(String position, Map<?, ?>... transactions) throws Exception {
        try (EngineMock dtm = new EngineMock()) {
            Object page = Map.of("transactions", List.of(transactions), "next_position", position);
            dtm.answers.putAll(Map.of("all?limit=1", page, "all?limit=1000&position=", page));
            return GidExpiry.of(new DtmClient(new Http(dtm.url(), ""))).map(GidExpiry::seconds);
        }
    }

    private static Map<?, ?> row(int id, String status, int ageSeconds) {
        return Map.of("id", id, "gid", "g", "status", status, "update_time",
                Instant.now().minusSeconds(ageSeconds).toString());
    }

    @Test
    void sqlNeverForgets() throws Exception {
        assertThat(estimate("7", row(7, "succeed", 600))).isEmpty();
    }

    @Test
    void boltIsLimitedByItsContentAndItsDefault() throws Exception {
        assertThat(estimate("g", row(0, "succeed", 5))).contains(600L);
        assertThat(estimate("g", row(0, "succeed", 900_000))).contains(604_800L);
    }

    @Test
    void redisRemembersAsLongAsItsOldestFinishedTransaction() throws Exception {
        assertThat(estimate("", row(0, "succeed", 600), row(0, "prepared", 9_000)).orElseThrow()).isBetween(598L, 660L);
        assertThat(estimate("", row(0, "failed", 200_000))).contains(86_400L);
        assertThat(estimate("")).contains(10L);
    }
}
