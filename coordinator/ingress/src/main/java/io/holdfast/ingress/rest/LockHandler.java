package io.holdfast.ingress.rest;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import io.holdfast.admin.lock.LockFilter;
import io.holdfast.admin.lock.LockListing;
import io.holdfast.api.ErrorCode;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.engine.operations.Bounds;
import io.holdfast.ingress.view.LockViews;
import java.util.concurrent.CompletableFuture;

/** {@code GET /api/v1/locks}. */
final class LockHandler {

    private static final int DEFAULT_LIMIT = 100;

    private LockHandler() {
    }

    static CompletableFuture<AggregatedHttpResponse> list(RestRequest request) {
        QueryFields query = request.query("database", "table", "key", "gid", "limit");
        LockFilter filter = new LockFilter(query.text("database"), query.text("table"), query.text("key"),
                query.text("gid"));
        int limit = query.number("limit", DEFAULT_LIMIT, 1, Bounds.MAX_AT_ONCE);
        LockViews views = request.lockViews();
        if (!views.showsKeys() && !filter.key().isEmpty()) {
            throw new ApiProblem(ErrorCode.FORBIDDEN, "a viewer may not read or search the keys of locked rows",
                    "the role operator or admin", null);
        }
        return request.coordinator().locks(LockListing.MAX_TRANSACTIONS).thenApplyAsync(
                summary -> RestAnswers
                        .ok(views.listing(summary, LockListing.of(summary, filter, limit), System.currentTimeMillis())),
                request.readers());
    }
}
