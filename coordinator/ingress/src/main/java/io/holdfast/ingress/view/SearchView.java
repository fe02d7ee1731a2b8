package io.holdfast.ingress.view;

import io.holdfast.admin.json.ApiJson;
import io.holdfast.admin.json.OmitEmpty;
import io.holdfast.admin.notice.Notice;
import io.holdfast.admin.search.Search;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A page of search results. The total is null unless it was requested. */
public record SearchView(List<SummaryView> transactions, @OmitEmpty String nextCursor, @Nullable Integer total,
        @Nullable Boolean totalExact, Extent searched, @OmitEmpty List<Notice> notices) {

    /** How far the search got. */
    public record Extent(long transactions, boolean complete, @Nullable Instant reachedAt) {}

    public static SearchView of(Search.Result result, boolean withTotal) {
        return new SearchView(
                result.matches().stream().map(match -> SummaryView.of(match.transaction(), match.calls())).toList(),
                result.nextCursor(), withTotal ? result.total() : null, withTotal ? result.complete() : null,
                new Extent(result.examined(), result.complete(), ApiJson.time(result.reachedWallMillis())),
                result.notices());
    }
}
