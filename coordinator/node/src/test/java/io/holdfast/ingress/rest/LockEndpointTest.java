package io.holdfast.ingress.rest;

import static io.holdfast.node.testing.SeataCommands.FOREIGN_WRITE;
import static io.holdfast.node.testing.SeataCommands.at;
import static io.holdfast.node.testing.SeataCommands.begin;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.api.Decision;
import io.holdfast.api.Operation;
import io.holdfast.core.Command;
import io.holdfast.node.testing.TestServer;
import io.holdfast.node.testing.TestTokens;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LockEndpointTest {

    @AutoClose
    private final TestServer server = TestServer.secured(new LiveSettings(TestTokens.settings()));

    @BeforeEach
    void lockRows() {
        submit(begin("old"), at("old", "1", "stock:secret-7", "orders:1"), at("old", "2", "orders:1"),
                begin("blocked"), at("blocked", "3", "orders:2"), new Command.Conclude("blocked", Decision.CANCEL),
                new Command.Answered("blocked", 0, Operation.CANCEL, false, false, FOREIGN_WRITE),
                begin("waiter"), at("waiter", "4", "stock:secret-7", "stock:8"),
                begin("queued"), at("queued", "5", "stock:8"));
    }

    @Test
    void eachRowIsListedOnceWithItsHolderAndBlockedHoldersComeFirst() {
        JsonNode listing = get("locks", "operator");

        assertThat(listing.path("locks").findValuesAsText("key")).containsExactly("2", "secret-7", "1");
        assertThat(listing.path("locks").findValuesAsText("branchId")).containsExactly("3", "1", "1");
        assertThat(listing.at("/locks/0/holder").toString()).contains("\"gid\":\"blocked\"", "\"blocked\":true",
                "\"state\":\"CANCELLING\"", "\"application\":\"shop\"");
        assertThat(listing.at("/locks/1/holder/blocked").asBoolean()).isFalse();
        assertThat(listing.path("lockedRows").asInt()).isEqualTo(3);
        assertThat(listing.path("complete").asBoolean()).isTrue();
    }

    @Test
    void waitingRequestsNameTheHoldersOfTheirRows() {
        JsonNode waiting = get("locks", "operator").path("waiting");

        assertThat(waiting.findValuesAsText("gid")).containsExactly("waiter", "queued");
        assertThat(waiting.findValues("heldBy")).map(JsonNode::toString).containsExactly("[\"old\"]", "[]");
        assertThat(get("locks?gid=waiter", "operator").at("/waiting/0/heldBy/0").asText()).isEqualTo("old");
    }

    @Test
    void filtersAndTheLimitSelectLocksAndRequests() {
        assertThat(gids("table=ORDERS")).containsExactly("blocked", "old");
        assertThat(gids("key=secret-7")).containsExactly("old", "waiter");
        assertThat(gids("database=Proxy&gid=blocked")).containsExactly("blocked");
        assertThat(gids("database=other")).isEmpty();
        assertThat(gids("limit=1")).containsExactly("blocked", "waiter");
        assertThat(get("locks?limit=2", "operator").path("complete").asBoolean()).isFalse();
        assertThat(get("locks?limit=3", "operator").path("complete").asBoolean()).isTrue();
        for (String query : List.of("limit=0", "limit=1001", "table=", "row=1")) {
            assertThat(server.get("/api/v1/locks?" + query, TestTokens.as("operator")).status()).as(query)
                    .isEqualTo(400);
        }
    }

    @Test
    void viewerNeitherSeesNorSearchesKeysAndATenantSeesNothing() {
        for (String path : List.of("locks", "transactions/old")) {
            assertThat(get(path, "viewer").toString()).contains("stock").doesNotContain("secret-7");
            assertThat(get(path, "operator").toString()).contains("secret-7");
        }
        assertThat(server.get("/api/v1/locks?key=secret-7", TestTokens.as("viewer")).status()).isEqualTo(403);
        assertThat(server.get("/api/v1/locks", TestTokens.as("acme-operator")).status()).isEqualTo(403);
    }

    @Test
    void branchShowsABoundedSampleOfItsLocks() {
        submit(begin("large"), at("large", "6",
                IntStream.range(0, 50).mapToObj(i -> "item:" + i + "x".repeat(2_000)).toArray(String[]::new)));

        JsonNode resource = get("transactions/large", "operator").at("/branches/0/resource");

        assertThat(resource.path("type").asText()).isEqualTo("at");
        assertThat(resource.at("/locks/count").asInt()).isEqualTo(50);
        assertThat(resource.findValuesAsText("key")).hasSize(10).allSatisfy(key -> assertThat(key).hasSize(515));
    }

    private void submit(Command... commands) {
        for (Command command : commands) {
            server.coordinator.submit(command).join();
        }
    }

    private List<String> gids(String query) {
        return get("locks?" + query, "operator").findValuesAsText("gid");
    }

    private JsonNode get(String path, String token) {
        TestServer.Answer answer = server.get("/api/v1/" + path, TestTokens.as(token));
        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
        return answer.json();
    }
}
