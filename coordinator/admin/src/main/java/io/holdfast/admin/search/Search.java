package io.holdfast.admin.search;

import io.holdfast.admin.TimeBudget;
import io.holdfast.admin.notice.Notice;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Coordinator.ListQuery;
import io.holdfast.engine.Coordinator.Page;
import io.holdfast.engine.Coordinator.PendingCall;
import io.holdfast.engine.operations.NativeOperations;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** One search request. It reads the engine's list in slices and filters them on an executor, until its page is full or its time is spent. */
public final class Search {

    /** Occupies an engine thread for less than a millisecond. */
    private static final int SLICE = 1_024;
    /** Counting all finished matches would read the whole archive. */
    private static final int MAX_FINISHED_COUNTED = 1_000;
    /** The cursor for the start of the list, if the exact match has filled the first page. */
    private static final String AFTER_EXACT_MATCH = "start";

    private final Coordinator coordinator;
    private final ListQuery requested;
    private final ListQuery query;
    private final SearchFilter filter;
    private final boolean countsTotal;
    private final Executor executor;
    private final TimeBudget budget;
    private final List<Match> matches = new ArrayList<>();
    /** A transaction is read twice if it is an exact match, or moves to the archive meanwhile. */
    private final Set<String> seen = new HashSet<>();
    private final Set<String> suggestedTargets = new TreeSet<>();
    private @Nullable String nextCursor;
    private int total;
    private int finishedTotal;
    private long examined;
    private long reachedWallMillis;

    /** A matching transaction with its pending calls. */
    public record Match(Transaction transaction, List<PendingCall> calls) {}

    /**
     * @param nextCursor        empty if there are no further matches
     * @param total             the matches among the examined transactions
     * @param complete          whether the search reached the end of the list
     * @param reachedWallMillis see {@link Coordinator.Scan}
     * @param notices           what the search may have missed
     */
    public record Result(List<Match> matches, String nextCursor, int total, long examined, boolean complete,
            long reachedWallMillis, List<Notice> notices) {}

    /** @param countsTotal whether to keep counting once the page is full */
    public Search(Coordinator coordinator, ListQuery query, SearchFilter filter, boolean countsTotal, Executor executor,
            TimeBudget budget) {
        NativeOperations.check(query);
        this.coordinator = coordinator;
        this.requested = query;
        this.query = filter.requiresUnfinished() ? query.unfinishedByDefault() : query;
        this.filter = filter;
        this.countsTotal = countsTotal;
        this.executor = executor;
        this.budget = budget;
    }

    public CompletableFuture<Result> run() {
        return exactMatch().thenCompose(exact -> {
            exact.ifPresent(match -> {
                if (query.cursor().isEmpty()) {
                    count(match.transaction());
                    matches.add(match);
                }
                seen.add(match.transaction().gid());
            });
            return read(query.cursor().equals(AFTER_EXACT_MATCH) ? "" : query.cursor());
        });
    }

    /** Finds the transaction whose gid or else business key is the text. These are indexed, so its age does not matter. */
    private CompletableFuture<Optional<Match>> exactMatch() {
        if (filter.text().isEmpty() || !query.businessKey().isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return coordinator.find(filter.text())
                .thenCombineAsync(coordinator.list(query.at("", 1).withBusinessKey(filter.text())), (view, page) -> {
                    List<Match> candidates = new ArrayList<>();
                    if (view != null && query.matches(view.transaction())) {
                        candidates.add(new Match(view.transaction(), view.calls()));
                    }
                    if (!page.transactions().isEmpty()) {
                        candidates.add(new Match(page.transactions().getFirst(), page.calls().getFirst()));
                    }
                    return candidates.stream().filter(match -> filter.matches(match.transaction(), match.calls()))
                            .findFirst();
                }, executor);
    }

    private CompletableFuture<Result> read(String cursor) {
        int size = filter.matchesAll() && !countsTotal ? query.limit() - matches.size() : SLICE;
        return coordinator.list(query.at(cursor, size)).thenComposeAsync(page -> {
            take(page, cursor.isEmpty() ? AFTER_EXACT_MATCH : cursor);
            boolean wantsMore = matches.size() < query.limit() || (countsTotal && finishedTotal < MAX_FINISHED_COUNTED);
            if (wantsMore && !page.nextCursor().isEmpty() && !budget.isSpent()) {
                return read(page.nextCursor());
            }
            return CompletableFuture
                    .completedFuture(new Result(matches, Objects.requireNonNullElse(nextCursor, page.nextCursor()),
                            total, examined, page.nextCursor().isEmpty(), reachedWallMillis,
                            filter.limits(requested, total == 0 && query.cursor().isEmpty(), suggestedTargets)));
        }, executor);
    }

    private void take(Page page, String startCursor) {
        if (page.scan().examined() > 0) {
            examined += page.scan().examined();
            reachedWallMillis = page.scan().reachedWallMillis();
        }
        for (int i = 0; i < page.transactions().size(); i++) {
            Transaction transaction = page.transactions().get(i);
            if (filter.matches(transaction, page.calls().get(i)) && seen.add(transaction.gid())) {
                count(transaction);
                if (matches.size() < query.limit()) {
                    matches.add(new Match(transaction, page.calls().get(i)));
                } else if (nextCursor == null) {
                    nextCursor = i == 0 ? startCursor : page.scan().cursors().get(i);
                }
            } else {
                filter.calls().suggestTargets(transaction, suggestedTargets);
            }
        }
    }

    private void count(Transaction match) {
        total++;
        finishedTotal += match.state().isFinished() ? 1 : 0;
    }
}
