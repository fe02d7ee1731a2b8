package io.holdfast.dtm;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.QueryParams;
import io.holdfast.core.StoredValue;
import io.holdfast.engine.Coordinator;
import io.holdfast.protocol.Answers;
import io.holdfast.protocol.dtm.DtmProblem;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The queries {@code scanKV} and {@code queryKV}. The only category that dtm's clients know is that of topics. */
final class DtmValues {

    private DtmValues() {
    }

    /** A page; its {@code next_position} is the first key of the next one. */
    static CompletableFuture<AggregatedHttpResponse> scan(Coordinator coordinator, QueryParams parameters,
            Executor executor) throws DtmProblem {
        int limit = DtmQueries.limit(parameters);
        return values(coordinator, parameters, parameters.get("position", ""), limit + 1).thenApplyAsync(found -> {
            boolean isLast = found.size() <= limit;
            return DtmHttp.ok(json(isLast ? found : found.subList(0, limit)).put("next_position",
                    isLast ? "" : found.getLast().key()));
        }, executor);
    }

    /** One value, or all without a key. */
    static CompletableFuture<AggregatedHttpResponse> query(Coordinator coordinator, QueryParams parameters,
            Executor executor) {
        String key = parameters.get("key", "");
        return values(coordinator, parameters, key, key.isEmpty() ? Integer.MAX_VALUE : 1)
                .thenApplyAsync(found -> DtmHttp.ok(json(
                        found.stream().filter(value -> key.isEmpty() || value.key().equals(key)).toList())), executor);
    }

    private static CompletableFuture<List<StoredValue>> values(Coordinator coordinator, QueryParams parameters,
            String firstKey, int most) {
        String category = parameters.get("cat", "");
        return category.isEmpty() || category.equals(DtmTopics.NAMESPACE)
                ? coordinator.values(DtmTopics.NAMESPACE, firstKey, most)
                : CompletableFuture.completedFuture(List.of());
    }

    private static ObjectNode json(List<StoredValue> values) {
        ObjectNode body = Answers.object();
        ArrayNode list = body.putArray("kv");
        for (StoredValue value : values) {
            list.addObject().put("id", 0).put("create_time", DtmTransactionJson.time(value.createdWallMillis()))
                    .put("update_time", DtmTransactionJson.time(value.updatedWallMillis()))
                    .put("cat", value.namespace()).put("k", value.key()).put("v", value.value())
                    .put("version", value.version());
        }
        return body;
    }
}
