package io.holdfast.move;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.router.internal.dtm.DtmClient;
import io.holdfast.router.internal.dtm.Http;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LastBegunTest {

    private static final Duration DAY = Duration.ofHours(24);
    private static final String FIRST = "all?limit=1000&position=";

    private EngineMock engine;

    @BeforeEach
    void open() throws Exception {
        engine = new EngineMock();
    }

    @AfterEach
    void close() {
        engine.close();
    }

    private Set<String> lately() throws Exception {
        return new LastBegun(new DtmClient(new Http(engine.url(), ""))).flowsWithin(DAY);
    }

    private static Map<String, Object> transaction(String gid, int hoursAgo) {
        return Map.of("gid", gid, "create_time", Instant.now().minus(Duration.ofHours(hoursAgo)).toString());
    }

    private void page(String position, String next, Object... transactions) {
        engine.answers.put(FIRST + position, Map.of("transactions", List.of(transactions), "next_position", next));
    }

    /** BoltDB lists by gid. */
    @Test
    void everyPageCountsWhereTheOrderIsNotThatOfTime() throws Exception {
        page("", "2", transaction("a", 70), transaction("b", 50));
        page("2", "3", transaction("c", 60));
        page("3", "", transaction("d", 1));
        assertThat(lately()).containsExactly("transaction d");
    }

    @Test
    void theFirstPageIsEnoughWhereTheNewestComeFirst() throws Exception {
        page("", "2", transaction("c", 25), transaction("b", 50));
        assertThat(lately()).isEmpty();
        assertThat(engine.requests).hasSize(1);
    }

    @Test
    void anErrorOrAMissingTimeIsNoSilence() {
        page("", "", Map.of("gid", "a", "create_time", "yesterday"));
        assertThatThrownBy(this::lately).hasMessageContaining("when a began").hasMessageContaining("yesterday");
        engine.status = 500;
        assertThatThrownBy(this::lately).hasMessageContaining("status 500");
    }

    @Test
    void finishedWorkflowIsDatedByItsLastUpdate() throws Exception {
        page("", "", Map.of("gid", "a", "update_time", Instant.EPOCH.toString()),
                Map.of("gid", "b", "update_time", Instant.now().toString()));
        assertThat(lately()).containsExactly("transaction b");
    }
}
