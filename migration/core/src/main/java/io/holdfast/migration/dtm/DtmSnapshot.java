package io.holdfast.migration.dtm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.migration.json.JsonCodec;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.internal.dtm.DtmClient;
import io.holdfast.router.internal.dtm.DtmDetails;
import io.holdfast.router.internal.dtm.Http;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.UUID;

/**
 * Everything that an engine reports about a transaction. An import sends the JSON, so that Holdfast sees fields that this client ignores.
 *
 * @param atMillis the time of the query by the engine's clock
 */
public record DtmSnapshot(Json json, long atMillis) {

    /** The response to {@code query}. */
    public record Json(JsonNode transaction, JsonNode branches) {}

    /** Queries a transaction. */
    public static DtmSnapshot of(DtmClient engine, String gid) throws EngineException {
        Http.Answer response = engine.queryResponse(gid);
        try {
            return new DtmSnapshot(JsonCodec.read(response.text(), Json.class), response.atMillis());
        } catch (IOException e) {
            throw new EngineException("invalid response from " + engine.url() + ": " + e.getMessage(), e);
        }
    }

    /** Returns the typed fields. */
    public DtmDetails details() {
        return DtmDetails.of(JsonCodec.toMap(json));
    }

    /** Returns a copy with another status and rollback reason. */
    public DtmSnapshot withStatus(String status, String rollbackReason) {
        return new DtmSnapshot(
                new Json(transaction().put("status", status).put("rollback_reason", rollbackReason), json.branches),
                atMillis);
    }

    /** Returns a copy of a message whose custom data has this delay. */
    public DtmSnapshot withDelay(long seconds) {
        return new DtmSnapshot(
                new Json(transaction().put("custom_data", JsonCodec.write(Map.of("delay", seconds))), json.branches),
                atMillis);
    }

    /** Returns a copy without progress, whose dry run shows whether Holdfast would accept a transaction like this one. */
    public DtmSnapshot restarted() {
        boolean isWorkflow = details().transaction().transType().equals("workflow");
        ObjectNode transaction = transaction().put("status", isWorkflow ? "prepared" : "submitted").put("gid",
                UUID.randomUUID().toString());
        transaction.remove("result");
        // On Redis and BoltDB, a finished workflow has none.
        transaction.put("create_time", Instant.ofEpochMilli(atMillis).toString());
        JsonNode branches = json.branches.deepCopy();
        for (JsonNode branch : branches) {
            if (!isWorkflow && branch instanceof ObjectNode row) {
                row.put("status", "prepared");
            }
        }
        return new DtmSnapshot(new Json(transaction, branches), atMillis);
    }

    private ObjectNode transaction() {
        return json.transaction instanceof ObjectNode known ? known.deepCopy() : JsonNodeFactory.instance.objectNode();
    }
}
