package io.holdfast.ingress.rest;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import io.holdfast.admin.TimeBudget;
import io.holdfast.admin.search.CallFilter;
import io.holdfast.admin.search.Search;
import io.holdfast.admin.search.SearchFilter;
import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.api.TransactionKind;
import io.holdfast.core.Attributes.Label;
import io.holdfast.engine.Coordinator.ListQuery;
import io.holdfast.engine.TransactionType;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.engine.operations.Bounds;
import io.holdfast.ingress.view.SearchView;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** {@code GET /api/v1/transactions}. */
final class SearchHandler {

    private static final Set<String> PARAMETERS = Set.of("state", "mode", "kind", "type", "businessKey", "from", "to",
            "needsAttention", "paused", "limit", "cursor", "order", "label", "target", "errorContains", "text", "trace",
            "tenant", "parent", "total", "cause", "participant", "incident", "heldAfterRestore");

    private enum Order {
        OLDEST, NEWEST
    }

    private SearchHandler() {
    }

    static CompletableFuture<AggregatedHttpResponse> search(RestRequest request) {
        QueryFields fields = request.query(PARAMETERS, Set.of("state", "label"));
        List<State> states = fields.texts("state").stream()
                .map(state -> Constants.parse("state", state, State.class)).toList();
        ListQuery query = new ListQuery(states, fields.oneOf("mode", Mode.class), fields.text("businessKey"),
                Times.parse("from", fields.text("from")), Times.parse("to", fields.text("to")),
                fields.flag("needsAttention"), fields.flag("paused"), fields.text("cursor"),
                fields.number("limit", Bounds.DEFAULT_PAGE, 1, Bounds.MAX_AT_ONCE),
                fields.oneOf("order", Order.class) == Order.NEWEST, fields.oneOf("kind", TransactionKind.class),
                fields.oneOf("type", TransactionType.class), fields.tenantPrefix(request.caller()));
        SearchFilter filter = new SearchFilter(fields.texts("label").stream().map(SearchHandler::label).toList(),
                CallFilter.parse("", fields.text("target"), fields.text("errorContains"), fields.text("cause")),
                fields.text("text"), fields.text("trace"),
                fields.text("parent"), fields.text("participant"), fields.flag("incident"),
                fields.flag("heldAfterRestore"));
        boolean countsTotal = Boolean.TRUE.equals(fields.flag("total"));
        return new Search(request.coordinator(), query, filter, countsTotal, request.readers(), TimeBudget.ofRequest())
                .run().thenApplyAsync(result -> RestAnswers.ok(SearchView.of(result, countsTotal)), request.readers());
    }

    private static Label label(String text) {
        int separator = text.indexOf('=');
        if (separator < 1) {
            throw ApiProblem.field("label", ApiProblem.shown(text), "NAME=VALUE");
        }
        return new Label(text.substring(0, separator), text.substring(separator + 1));
    }
}
