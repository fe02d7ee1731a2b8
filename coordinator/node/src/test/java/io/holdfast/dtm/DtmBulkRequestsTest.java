package io.holdfast.dtm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.api.State;
import io.holdfast.core.Command;
import io.holdfast.engine.Coordinator.Page;
import io.holdfast.engine.Coordinator.PendingCall;
import io.holdfast.node.testing.TestServer;
import io.holdfast.testkit.server.Transactions;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DtmBulkRequestsTest {

    private final TestServer server = TestServer.ready();

    @AfterEach
    void stop() {
        server.close();
    }

    @ParameterizedTest
    @CsvSource({"1200,1200,1200", "5000,1500,''", "99999999999,1500,''", "0,1500,''"})
    void allFillsItsPageFromShortOnes(long limit, int size, String next) {
        server.coordinator.lists(query -> {
            int from = query.cursor().isEmpty() ? 0 : Integer.parseInt(query.cursor());
            int to = Math.min(1_500, from + Math.min(700, query.limit()));
            return new Page(
                    IntStream.range(from, to).mapToObj(i -> Transactions.saga("g" + i, State.CONFIRMED)).toList(),
                    to == 1_500 ? "" : Integer.toString(to), Collections.nCopies(to - from, List.of()),
                    LongStream.range(from, to).boxed().toList());
        });

        JsonNode page = server.get("/api/dtmsvr/all?limit=" + limit).json();

        assertThat(page.path("transactions").findValuesAsText("gid")).hasSize(size).doesNotHaveDuplicates();
        assertThat(page.path("next_position").asText()).isEqualTo(next);
    }

    @ParameterizedTest
    @CsvSource({"'',false,g0 g3", "limit=1,true,g3", "limit=2,false,g0 g3", "timeout=10,false,g0 g1 g3"})
    void resetCronTimeRetriesLongBackoffs(String parameters, boolean hasRemaining, String gids) {
        server.coordinator.lists(
                new Page(IntStream.range(0, 4).mapToObj(i -> Transactions.saga("g" + i, State.RUNNING)).toList(), "",
                        List.of(call("status 500", 200), call("status 500", 20), call("", 900), call("timeout", 300))));
        server.coordinator.answers(Transactions.changed(Transactions.saga("g0", State.RUNNING)));

        JsonNode got = server.get("/api/dtmsvr/resetCronTime?" + parameters).json();

        assertThat(server.coordinator.commands()).extracting(command -> ((Command.Operate) command).gid())
                .containsExactlyInAnyOrder(gids.split(" "));
        assertThat(got.path("succeed_count").asInt()).isEqualTo(gids.split(" ").length);
        assertThat(got.path("has_remaining").asBoolean()).isEqualTo(hasRemaining);
    }

    @Test
    void foreignWebPageCannotResetCronTime() {
        assertThat(server.get("/api/dtmsvr/resetCronTime", "sec-fetch-site", "cross-site").status()).isEqualTo(403);
    }

    private static List<PendingCall> call(String lastError, int dueInSeconds) {
        return List.of(
                new PendingCall(0, "action", lastError.isEmpty() ? 0 : 1, lastError, dueInSeconds,
                        dueInSeconds * 1_000L, false));
    }
}
