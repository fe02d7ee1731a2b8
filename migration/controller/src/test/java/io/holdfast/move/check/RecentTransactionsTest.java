package io.holdfast.move.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.migration.dtm.RecentTransactions;
import io.holdfast.move.EngineMock;
import io.holdfast.router.internal.dtm.DtmClient;
import io.holdfast.router.internal.dtm.Http;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecentTransactionsTest {

    @ParameterizedTest
    @CsvSource({"a,500,b,900,true", "b,900,a,500,true", "b,500,a,500,true", "b,500,a,900,false"})
    void readsEveryPageUnlessTheNewestComeFirst(String first, int firstAge, String second, int secondAge,
            boolean readsOn) throws Exception {
        try (EngineMock dtm = new EngineMock()) {
            dtm.answers.put("all?limit=1000&position=", Map.of("next_position", "1", "transactions",
                    List.of(begun(first, firstAge), begun(second, secondAge))));
            dtm.answers.put("all?limit=1000&position=1", Map.of("next_position", "2"));
            dtm.answers.put("all?limit=1000&position=2", Map.of("transactions", List.of(begun("z", 0))));

            assertThat(RecentTransactions.within(new DtmClient(new Http(dtm.url(), "")), 60_000))
                    .isEqualTo(readsOn ? List.of("z") : List.of());
        }
    }

    private static Map<String, String> begun(String gid, int ageSeconds) {
        return Map.of("gid", gid, "create_time", Instant.now().minusSeconds(ageSeconds).toString());
    }

    @Test
    void findsWhatATruncatedRedisPageSkips() throws Exception {
        List<Map<String, String>> all = IntStream.range(0, 600).mapToObj(i -> begun("g" + i, 0)).toList();
        try (EngineMock dtm = new EngineMock()) {
            dtm.answers.put("all?limit=1000&position=", Map.of("transactions", all.subList(0, 500)));
            dtm.answers.put("all?limit=250&position=", Map.of("next_position", "7"));
            dtm.answers.put("all?limit=1000&position=7", Map.of("transactions", all.subList(190, 600)));

            assertThat(RecentTransactions.within(new DtmClient(new Http(dtm.url(), "")), 60_000))
                    .hasSize(600).doesNotHaveDuplicates();
        }
    }
}
