package io.holdfast.admission.tenant;

import io.holdfast.api.internal.TenantNames;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Coordinator.ListQuery;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns if a newly declared tenant gains access to transactions that existed before it. Its steps run one after the other. */
final class ReusedNameCheck {

    private static final Logger LOG = LoggerFactory.getLogger(ReusedNameCheck.class);
    private static final int PAGE_SIZE = 1_000;
    private static final int MAX_PAGES = 1_000;
    /** Leaves the engine's threads to transactions between two pages. */
    private static final Executor PACED = CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS);

    private final Coordinator engine;
    private final Set<String> remaining;
    private final ListQuery newestFirst;

    ReusedNameCheck(Coordinator engine, Set<String> added, long declaredWallMillis) {
        this.engine = engine;
        this.remaining = new HashSet<>(added);
        this.newestFirst = new ListQuery(List.of(), null, "", 0, declaredWallMillis, null, null, "", PAGE_SIZE, true);
    }

    /** Searches in the background. Followers cannot list transactions, so only the leader warns. */
    CompletableFuture<?> start() {
        return search("", MAX_PAGES).whenComplete((last, failure) -> {
            if (failure != null) {
                LOG.debug("stored gids were not checked against the new tenants", failure);
            }
        });
    }

    private CompletableFuture<Coordinator.Page> search(String cursor, int pagesLeft) {
        return engine.list(newestFirst.at(cursor, PAGE_SIZE)).thenComposeAsync(page -> {
            page.transactions().forEach(this::check);
            return page.nextCursor().isEmpty() || remaining.isEmpty() || pagesLeft == 1
                    ? CompletableFuture.completedFuture(page)
                    : search(page.nextCursor(), pagesLeft - 1);
        }, PACED);
    }

    private void check(Transaction stored) {
        String tenant = TenantNames.of(stored.gid());
        if (remaining.remove(tenant)) {
            LOG.warn("new tenant {} can access stored transactions whose gids start with its name, for example {}."
                    + " If they belong to someone else, choose another name", tenant, stored.gid());
        }
    }
}
