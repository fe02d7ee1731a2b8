package io.holdfast.admin.overview;

import io.holdfast.admin.TimeBudget;
import io.holdfast.admin.diagnosis.Diagnosis;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Coordinator.ListQuery;
import io.holdfast.engine.Coordinator.PendingCall;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Computes one {@link Overview}, reading the unfinished transactions in slices. */
final class OverviewScan {

    private static final int SLICE = 1_024;
    private static final int MAX_CAUSES = 100;

    private final Coordinator coordinator;
    private final ListQuery query;
    private final Executor executor;
    private final TimeBudget budget;
    private final Instant startedAt = Instant.now().truncatedTo(ChronoUnit.MILLIS);
    private final Map<CauseKey, Overview.Cause> causes = new LinkedHashMap<>();
    private final Map<String, String> patterns = new HashMap<>();

    OverviewScan(Coordinator coordinator, String gidPrefix, Executor executor, TimeBudget budget) {
        this.coordinator = coordinator;
        this.query = ListQuery.unfinished(gidPrefix, SLICE);
        this.executor = executor;
        this.budget = budget;
    }

    CompletableFuture<Overview> run() {
        return read("");
    }

    private CompletableFuture<Overview> read(String cursor) {
        return coordinator.list(query.at(cursor, SLICE)).thenComposeAsync(page -> {
            for (int i = 0; i < page.transactions().size(); i++) {
                add(page.transactions().get(i), page.calls().get(i));
            }
            return page.nextCursor().isEmpty() || budget.isSpent()
                    ? CompletableFuture.completedFuture(result(page.nextCursor().isEmpty()))
                    : read(page.nextCursor());
        }, executor);
    }

    private void add(Transaction transaction, List<PendingCall> calls) {
        Diagnosis diagnosis = Diagnosis.ofListed(transaction, calls);
        CauseKey key = CauseKey.of(transaction, diagnosis, error -> patterns.computeIfAbsent(error, CauseKey::pattern));
        Overview.Cause known = causes.get(key);
        Instant created = Instant.ofEpochMilli(transaction.terms().createdWallMillis());
        causes.merge(key,
                new Overview.Cause(known == null ? key.id() : known.id(), key.waitsFor(), key.target(),
                        CauseKey.error(transaction, diagnosis), 1, transaction.needsAttention() ? 1 : 0,
                        new Overview.Oldest(transaction.gid(), transaction.terms().attributes().businessKey(), created),
                        created),
                OverviewScan::merge);
    }

    private static Overview.Cause merge(Overview.Cause one, Overview.Cause other) {
        return new Overview.Cause(one.id(), one.waitsFor(), one.target(), commonStart(one.error(), other.error()),
                one.count() + other.count(), one.needAttention() + other.needAttention(),
                other.oldest().createdAt().isBefore(one.oldest().createdAt()) ? other.oldest() : one.oldest(),
                other.newestAt().isAfter(one.newestAt()) ? other.newestAt() : one.newestAt());
    }

    private static String commonStart(String one, String other) {
        return other.startsWith(one) ? one : one.substring(0, Arrays.mismatch(one.toCharArray(), other.toCharArray()));
    }

    private Overview result(boolean complete) {
        List<Overview.Cause> all = causes.values().stream()
                .sorted(Comparator.comparingInt(Overview.Cause::needAttention).thenComparingInt(Overview.Cause::count)
                        .reversed())
                .toList();
        return new Overview(startedAt, complete, all.stream().mapToInt(Overview.Cause::count).sum(),
                all.stream().mapToInt(Overview.Cause::needAttention).sum(),
                all.stream().filter(cause -> cause.waitsFor() == Overview.Party.OPERATOR)
                        .mapToInt(Overview.Cause::count).sum(),
                Math.max(0, all.size() - MAX_CAUSES), all.stream().limit(MAX_CAUSES).toList());
    }
}
