package io.holdfast.dtm.query;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.core.Transaction;
import io.holdfast.dtm.format.DtmTransactionJson;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Coordinator.ListQuery;
import io.holdfast.engine.Coordinator.Page;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Fills one page of {@code all} from the engine's pages, which can be short. Not thread-safe: its steps run one after the other. */
final class DtmListing {

    private static final int ENGINE_PAGE_SIZE = 1_000;
    /** Limits the work for a filter that rarely matches. */
    private static final int MAX_ENGINE_PAGES = 50;
    /** Limits the URLs, custom data and headers in one page; writing it takes several times as much memory. */
    private static final int MAX_CHARS = 4 << 20;

    private final Coordinator coordinator;
    private final ListQuery query;
    private final Executor executor;
    /** By ordinal, because a transaction that moves to the archive meanwhile is listed twice. */
    private final Map<Long, Transaction> found = new LinkedHashMap<>();
    private long chars;
    private int pages;

    DtmListing(Coordinator coordinator, ListQuery query, Executor executor) {
        this.coordinator = coordinator;
        this.query = query;
        this.executor = executor;
    }

    CompletableFuture<Page> page() {
        return read(query.cursor(), query.limit());
    }

    private CompletableFuture<Page> read(String cursor, int wanted) {
        return coordinator.list(query.at(cursor, Math.min(wanted, ENGINE_PAGE_SIZE))).thenComposeAsync(page -> {
            int fitting = fitting(page.transactions());
            if (fitting < page.transactions().size()) {
                // The cursor has to match the transactions that are returned, so the last page is read again.
                pages = MAX_ENGINE_PAGES;
                return fitting == 0 ? complete(cursor) : read(cursor, fitting);
            }
            for (int i = 0; i < fitting; i++) {
                found.put(page.ordinals().get(i), page.transactions().get(i));
                chars += DtmTransactionJson.chars(page.transactions().get(i));
            }
            boolean isComplete = page.nextCursor().isEmpty() || found.size() == query.limit()
                    || ++pages >= MAX_ENGINE_PAGES;
            return isComplete ? complete(page.nextCursor()) : read(page.nextCursor(), query.limit() - found.size());
        }, executor);
    }

    /** A page has at least one transaction, however large it is. */
    private int fitting(List<Transaction> transactions) {
        long total = chars;
        for (int i = 0; i < transactions.size(); i++) {
            total += DtmTransactionJson.chars(transactions.get(i));
            if (total > MAX_CHARS && found.size() + i > 0) {
                return i;
            }
        }
        return transactions.size();
    }

    private CompletableFuture<Page> complete(String nextCursor) {
        return completedFuture(
                new Page(List.copyOf(found.values()), nextCursor, List.of(), List.copyOf(found.keySet())));
    }
}
