package io.holdfast.admin.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.holdfast.api.State;
import io.holdfast.core.Callback;
import io.holdfast.core.Core;
import io.holdfast.core.KindTerms;
import io.holdfast.engine.Coordinator.Page;
import io.holdfast.node.testing.TestServer;
import io.holdfast.rpc.v1.CoordinatorGrpc;
import io.holdfast.rpc.v1.ListRequest;
import io.holdfast.rpc.v1.OperateAllRequest;
import io.holdfast.rpc.v1.OperatorAction;
import io.holdfast.rpc.v1.OperatorFilter;
import io.holdfast.testkit.server.Transactions;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The form of a filter must not silently make it match more or fewer transactions. */
class FiltersTest {

    private final TestServer server = TestServer.ready();

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void malformedTargetIsRejected() {
        for (String target : List.of("http://shop:81", "shop:81/pay", "shop:81?a", " shop:81", "shop:", ":81", "81",
                "*",
                "a:1;b:2", "::1", "branch:stock/eu", "branch:stock~a")) {
            assertThat(error("'target':'" + target + "'")).as(target).contains("filter.target", "HOST:PORT");
        }
    }

    @ParameterizedTest
    @CsvSource({"shop,1", "SHOP:81,1", "shop:443,1", "shop:80,0", "sho,0", "[::1]:81,1", "branch:stock@db,1"})
    void targetSelectsOneParticipant(String target, int matches) {
        pending("https://shop/a", "http://shop:81/a", "http://[::1]:81/a", "branch:stock@db/eu");

        assertThat(dryRun("'target':'" + target + "'").path("matched").asInt(-1)).isEqualTo(matches);
    }

    @ParameterizedTest
    @CsvSource({"shop,shop:81", "branch:stock,branch:stock@db", "stock,branch:stock@db"})
    void incompleteTargetIsRejectedWithASuggestion(String target, String suggestion) {
        pending("http://shop:81/a", "branch:stock@db/eu");

        assertThat(error("'target':'" + target + "'")).contains("incomplete", suggestion);
    }

    @Test
    void emptyStatesAreNoConditionAndCauseAWarning() {
        pending("http://shop:81/a", "http://shop:82/a");

        assertThat(error("'states':[]")).contains("at least one condition");
        JsonNode reply = dryRun("'states':[],'target':'shop:81'");
        assertThat(reply.path("matched").asInt()).isOne();
        assertThat(reply.path("warning").asText()).contains("filter.states is empty");
    }

    @Test
    void blankErrorAndReversedRangeAreRejected() {
        assertThat(error("'errorContains':' '")).contains("blank");
        assertThat(error("'from':'2026-02-01T00:00:00Z','to':'2026-01-01T00:00:00Z'")).contains("later than");
        assertThat(server.get("/api/v1/transactions?from=2026-02-01T00:00:00Z&to=2026-01-01T00:00:00Z").message())
                .contains("later than");
    }

    @ParameterizedTest
    @CsvSource({"-1,0,fromUnixMillis", "0,-1,toUnixMillis", "1800000000,0,not seconds", "2,1,later than"})
    void grpcRejectsInvalidTimes(long from, long to, String message) {
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.server.port()).usePlaintext()
                .build();
        try {
            var grpc = CoordinatorGrpc.newBlockingStub(channel);
            var batch = OperateAllRequest.newBuilder().setAction(OperatorAction.OPERATOR_ACTION_PAUSE).setDryRun(false)
                    .setFilter(OperatorFilter.newBuilder().setFromUnixMillis(from).setToUnixMillis(to)).build();
            var list = ListRequest.newBuilder().setFromUnixMillis(from).setToUnixMillis(to).build();

            assertThatThrownBy(() -> grpc.operateAll(batch)).hasMessageContaining(message);
            assertThatThrownBy(() -> grpc.list(list)).hasMessageContaining(message);
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void resumeByErrorDoesNotSilentlySkipPausedTransactions() {
        Core core = server.coordinator.runsCore();
        server.dtm("prepare", "{\"gid\":\"m1\",\"trans_type\":\"msg\"}");
        server.post("/api/v1/transactions/m1/operator/pause", "{}", "content-type", "application/json");
        server.coordinator.lists(new Page(List.of(Objects.requireNonNull(core.find("m1"))), ""));

        assertThat(server.post("/api/v1/operator/resume", "{\"dryRun\":true,\"filter\":{\"errorContains\":\"500\"}}",
                "content-type", "application/json").message()).contains("pausing discards");
    }

    private void pending(String... urls) {
        server.coordinator.lists(new Page(Stream.of(urls)
                .map(url -> Transactions.ofKind(new KindTerms.Message(new Callback(url, 1_000), 0, 0, 0), State.TRYING))
                .toList(), ""));
    }

    private String error(String conditions) {
        return dryRun(conditions).path("message").asText();
    }

    private JsonNode dryRun(String conditions) {
        return server
                .post("/api/v1/operator/pause", ("{'dryRun':true,'filter':{" + conditions + "}}").replace('\'', '"'),
                        "content-type", "application/json")
                .json();
    }
}
