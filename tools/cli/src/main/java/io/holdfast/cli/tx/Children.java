package io.holdfast.cli.tx;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.Query;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.client.TransactionList;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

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
        Query lifetime = TransactionList.ALL.with("from",
                Instant.parse(parent.path("createdAt").asText()).minus(MARGIN));
        if (parent.has("finishedAt")) {
            lifetime = lifetime.with("to", Instant.parse(parent.path("finishedAt").asText()).plus(MARGIN));
        }
        Map<String, JsonNode> found = new LinkedHashMap<>();
        boolean complete = true;
        for (Query query : List.of(TransactionList.UNFINISHED, lifetime)) {
            JsonNode page = client.get(query.with("limit", MAX_LISTED).with("parent", parent.path("gid").asText()));
            page.path("transactions").forEach(child -> found.put(child.path("gid").asText(), child));
            complete &= !page.has("nextCursor");
        }
        return new Children(List.copyOf(found.values()), complete);
    }

    boolean mayExist() {
        return !found.isEmpty() || !complete;
    }
}
