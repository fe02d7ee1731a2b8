package io.holdfast.move.route;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpMethod;
import io.holdfast.move.dtm.DtmSnapshot;
import io.holdfast.move.settings.KeySource;
import io.holdfast.protocol.dtm.DtmBody;
import io.holdfast.router.internal.dtm.DtmDetails;
import java.util.Base64;
import java.util.List;

/** Determines from a stored transaction whether the proxy would have found a routing key in its first request. */
public final class StoredKeys {

    private final Call first;

    public StoredKeys(DtmSnapshot snapshot) {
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
        boolean isWorkflow = type.equals("workflow");
        first = new Call(AggregatedHttpRequest.of(HttpMethod.POST, "/"), new Protocol.Rest(isWorkflow),
                isWorkflow ? Operation.PREPARE_WORKFLOW : Operation.PREPARE, details.transaction().gid(),
                new DtmBody("", body));
    }

    /** Returns whether one of the sources may yield a value. A header always may, because engines do not store request headers. */
    public boolean maySupply(List<KeySource> sources) {
        return sources.stream().anyMatch(KeySource.Header.class::isInstance)
                || RoutingKeys.first(sources, first) != null;
    }
}
