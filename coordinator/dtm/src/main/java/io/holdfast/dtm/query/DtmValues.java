package io.holdfast.dtm.query;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import io.holdfast.core.StoredValue;
import io.holdfast.dtm.format.DtmHttp;
import io.holdfast.dtm.format.DtmTransactionJson;
import io.holdfast.protocol.Answers;
import io.holdfast.protocol.dtm.DtmNamespaces;
import io.holdfast.protocol.dtm.DtmProblem;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The queries {@code scanKV} and {@code queryKV}. The only category that dtm's clients know is that of topics. */
public final class DtmValues {

    private DtmValues() {
    }

    /** A page; its {@code next_position} is the first key of the next one. */
    public static CompletableFuture<AggregatedHttpResponse> scan(DtmQuery query) throws DtmProblem {
        int limit = query.limit();
        return values(query, query.text("position"), limit + 1).thenApplyAsync(found -> {
            boolean isLast = found.size() <= limit;
            return DtmHttp.ok(json(isLast ? found : found.subList(0, limit)).put("next_position",
                    isLast ? "" : found.getLast().key()));
        }, query.executor());
    }

    /** One value, or all without a key. */
    public static CompletableFuture<AggregatedHttpResponse> query(DtmQuery query) {
        String key = query.text("key");
        return values(query, key, key.isEmpty() ? Integer.MAX_VALUE : 1)
                .thenApplyAsync(found -> DtmHttp.ok(json(
                        found.stream().filter(value -> key.isEmpty() || value.key().equals(key)).toList())),
                        query.executor());
    }

    private static CompletableFuture<List<StoredValue>> values(DtmQuery query,
            String firstKey, int most) {
        String category = query.text("cat");
        return category.isEmpty() || category.equals(DtmNamespaces.TOPICS)
                ? query.coordinator().values(DtmNamespaces.TOPICS, firstKey, most)
                : completedFuture(List.of());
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
