package io.holdfast.ingress.rest;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import io.holdfast.admin.overview.Overview;
import io.holdfast.admin.overview.Overviews;
import io.holdfast.ingress.rest.JsonBody.Names;
import io.holdfast.protocol.Answers;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** {@code GET /api/v1/overview}. */
final class OverviewHandler {

    private final Overviews overviews = new Overviews();

    CompletableFuture<AggregatedHttpResponse> get(RestRequest request) {
        String prefix = request.query(Set.of("tenant"), Set.of()).tenantPrefix(request.caller());
        return overviews.get(request.coordinator(), request.caller(), prefix, request.readers())
                .thenApply(overview -> RestAnswers.ok(json(overview)));
    }

    private static ObjectNode json(Overview overview) {
        ObjectNode json = Answers.object().put("asOf", Times.text(overview.asOfWallMillis()))
                .put("complete", overview.complete()).put("unfinished", overview.unfinished())
                .put("needAttention", overview.needAttention()).put("paused", overview.paused())
                .put("omittedCauses", overview.omittedCauses());
        ArrayNode causes = json.putArray("causes");
        overview.causes().forEach(cause -> causes.add(json(cause)));
        return json;
    }

    private static ObjectNode json(Overview.Cause cause) {
        ObjectNode json = Answers.object().put("id", cause.id()).put("waitsFor", Names.of(cause.waitsFor()));
        TransactionJson.putText(json, "target", cause.target());
        TransactionJson.putText(json, "error", cause.error());
        json.put("count", cause.count()).put("needAttention", cause.needAttention());
        ObjectNode oldest = json.putObject("oldest").put("gid", cause.oldest().gid());
        TransactionJson.putText(oldest, "businessKey", cause.oldest().businessKey());
        oldest.put("createdAt", Times.text(cause.oldest().createdWallMillis()));
        return json.put("newestAt", Times.text(cause.newestWallMillis()));
    }
}
