package io.holdfast.ingress.rest;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.server.ServerBuilder;
import io.holdfast.core.StoredValue;
import io.holdfast.ingress.http.Entrance;
import io.holdfast.protocol.Answers;
import io.holdfast.protocol.dtm.DtmNamespaces;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Lists topics with their subscribers. The caller's coordinator limits them to its tenant. */
public final class TopicEndpoints {

    /** Each topic can have 200 subscribers. */
    private static final int MAX_PAGE = 100;

    public void bind(ServerBuilder server, Entrance entrance) {
        new RestRoutes(server, entrance).get("/api/v1/topics", "listTopics", TopicEndpoints::list);
    }

    private static CompletableFuture<AggregatedHttpResponse> list(RestRequest request) {
        QueryFields query = request.query("limit", "cursor");
        int limit = query.number("limit", MAX_PAGE, 1, MAX_PAGE);
        return request.coordinator().values(DtmNamespaces.TOPICS, query.text("cursor"), limit + 1)
                .thenApplyAsync(found -> RestAnswers.ok(page(found, limit)), request.readers());
    }

    private static ObjectNode page(List<StoredValue> found, int limit) {
        ObjectNode body = Answers.object();
        ArrayNode topics = body.putArray("topics");
        found.stream().limit(limit).forEach(topic -> topics.addObject().put("name", topic.key())
                .put("createdAt", Times.text(topic.createdWallMillis()))
                .put("updatedAt", Times.text(topic.updatedWallMillis()))
                // The server stores a topic as the JSON array of its subscribers.
                .putRawValue("subscribers", new RawValue(topic.value())));
        return found.size() > limit ? body.put("nextCursor", found.getLast().key()) : body;
    }
}
