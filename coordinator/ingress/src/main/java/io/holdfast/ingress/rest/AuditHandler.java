package io.holdfast.ingress.rest;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import io.holdfast.admin.TimeBudget;
import io.holdfast.core.Command.OperatorAction;
import io.holdfast.engine.AuditPosition;
import io.holdfast.engine.AuditQuery;
import io.holdfast.engine.operations.Bounds;
import io.holdfast.ingress.view.AuditView;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** {@code GET /api/v1/audit}. */
final class AuditHandler {

    private static final Set<String> PARAMETERS = Set.of("actor", "action", "tenant", "from", "to", "limit", "cursor");
    /** A recorded actor may consist of a token name and a person. */
    private static final int MAX_ACTOR_CHARS = 512;

    private AuditHandler() {
    }

    static CompletableFuture<AggregatedHttpResponse> list(RestRequest request) {
        QueryFields fields = request.query(PARAMETERS, Set.of());
        AuditQuery query = new AuditQuery(fields.tenantPrefix(request.caller()),
                Bounds.text("actor", fields.text("actor"), 0, MAX_ACTOR_CHARS),
                fields.oneOf("action", OperatorAction.class),
                Times.parse("from", fields.text("from")), Times.parse("to", fields.text("to")),
                AuditPosition.parse(fields.text("cursor")),
                fields.number("limit", Bounds.DEFAULT_PAGE, 1, Bounds.MAX_AT_ONCE));
        Bounds.timeRange("", query.fromWallMillis(), query.toWallMillis());
        return read(request, query, TimeBudget.ofRequest());
    }

    /** Each repetition indexes more of the archive. */
    private static CompletableFuture<AggregatedHttpResponse> read(RestRequest request, AuditQuery query,
            TimeBudget budget) {
        return request.coordinator().audit(query).thenComposeAsync(page -> {
            boolean isIndexing = page.next() != null && page.lines().size() < query.limit();
            return isIndexing && !budget.isSpent()
                    ? read(request, query, budget)
                    : CompletableFuture.completedFuture(RestAnswers.ok(AuditView.page(page)));
        }, request.readers());
    }
}
