package io.holdfast.move.plan;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.RequestHeaders;
import io.holdfast.migration.dtm.DtmSnapshot;
import io.holdfast.migration.settings.KeySource;
import io.holdfast.migration.settings.RoutingKeys;
import io.holdfast.router.internal.dtm.DtmDetails;
import java.util.Base64;
import java.util.List;

/** Determines from a stored transaction whether the proxy would have found a routing key in its first request. */
record StoredKeys(String gid, boolean preparesWorkflow, JsonNode body) implements RoutingKeys.FirstRequest {

    static StoredKeys of(DtmSnapshot snapshot) {
        DtmDetails details = snapshot.details();
        String type = details.transaction().transType();
        ObjectNode body = JsonNodeFactory.instance.objectNode().put("custom_data", details.transaction().customData())
                .put("query_prepared", details.transaction().queryPrepared());
        ArrayNode steps = body.putArray("steps");
        // The other modes register their branches after the first request.
        if (type.equals("saga") || type.equals("msg")) {
            for (JsonNode branch : snapshot.json().branches()) {
                if (branch.path("op").asText().equals("action")) {
                    steps.addObject().put("action", branch.path("url").asText()).put("data",
                            Base64.getMimeDecoder().decode(branch.path("bin_data").asText("")));
                }
            }
        }
        return new StoredKeys(details.transaction().gid(), type.equals("workflow"), body);
    }

    /** Returns whether one of the sources may yield a value. A header always may, because engines do not store request headers. */
    boolean maySupply(List<KeySource> sources) {
        return sources.stream().anyMatch(KeySource.Header.class::isInstance)
                || RoutingKeys.first(sources, this) != null;
    }

    @Override
    public RequestHeaders headers() {
        return RequestHeaders.of(HttpMethod.POST, "/");
    }

    @Override
    public JsonNode field(String name) {
        return body.path(name);
    }
}
