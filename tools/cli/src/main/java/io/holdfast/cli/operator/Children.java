package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.api.State;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.ServerClient;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The transactions that the branches of another one have started, such as refunds. They can outlive it.
 *
 * @param complete false if there may be others
 */
record Children(List<JsonNode> found, boolean complete) {

    private static final int MAX_LISTED = 20;
    /** Allows for clock skew between leaders, and for listeners that run after the end. */
    private static final Duration MARGIN = Duration.ofMinutes(1);

    /** Finds the unfinished children of any age, and the finished ones that began while the parent ran. */
    static Children of(ServerClient client, JsonNode parent) throws ClientException, InterruptedException {
        // Earlier servers cannot search by parent.
        if (!parent.has("consequences")) {
            return new Children(List.of(), true);
        }
        StringBuilder unfinished = new StringBuilder();
        Stream.of(State.values()).filter(state -> !state.isFinished())
                .forEach(state -> unfinished.append("&state=").append(state));
        String lifetime = "&from=" + Instant.parse(parent.path("createdAt").asText()).minus(MARGIN)
                + (parent.has("finishedAt")
                        ? "&to=" + Instant.parse(parent.path("finishedAt").asText()).plus(MARGIN)
                        : "");
        Map<String, JsonNode> found = new LinkedHashMap<>();
        boolean complete = true;
        for (String condition : List.of(unfinished.toString(), lifetime)) {
            JsonNode page = client.get("/api/v1/transactions?limit=" + MAX_LISTED
                    + ServerClient.parameter("parent", parent.path("gid").asText()) + condition);
            page.path("transactions").forEach(child -> found.put(child.path("gid").asText(), child));
            complete &= !page.has("nextCursor");
        }
        return new Children(List.copyOf(found.values()), complete);
    }

    boolean mayExist() {
        return !found.isEmpty() || !complete;
    }
}
