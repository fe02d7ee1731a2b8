package io.holdfast.server.api;

import io.holdfast.api.State;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Coordinator.ListQuery;
import io.holdfast.engine.Coordinator.PendingCall;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;

/** Computes one {@link Overview}, reading the unfinished transactions in slices. */
final class OverviewScan {

    private static final int SLICE = 4_096;
    private static final int MAX_CAUSES = 100;
    /** Short enough for the filter {@code errorContains}. */
    private static final int MAX_ERROR_CODE_POINTS = 120;
    /** IDs and amounts in an error must not split a cause, but an HTTP status must. */
    private static final Pattern VARIABLE_WORD = Pattern.compile("\\b(?![1-5]\\d\\d\\b)[A-Za-z_-]*+\\d[\\w-]*+");

    private final Coordinator coordinator;
    private final ListQuery query;
    private final Executor executor;
    private final TimeBudget budget;
    private final long startedWallMillis = System.currentTimeMillis();
    private final Map<Key, Overview.Cause> causes = new LinkedHashMap<>();
    private final Map<String, String> patterns = new HashMap<>();

    private record Key(Overview.Party waitsFor, String target, String errorPattern) {}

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
        String target = diagnosis.owedTarget();
        String error = transaction.isPaused() ? "" : clip(diagnosis.lastError());
        Overview.Party party = waitsFor(transaction);
        long created = transaction.terms().createdWallMillis();
        causes.merge(new Key(party, target, patterns.computeIfAbsent(error, OverviewScan::pattern)),
                new Overview.Cause(party, target, error, 1, transaction.needsAttention() ? 1 : 0,
                        new Overview.Oldest(transaction.gid(), transaction.terms().attributes().businessKey(), created),
                        created),
                OverviewScan::merge);
    }

    private static Overview.Party waitsFor(Transaction transaction) {
        if (transaction.isPaused()) {
            return Overview.Party.OPERATOR;
        }
        return transaction.state() == State.TRYING ? Overview.Party.CALLER : Overview.Party.PARTICIPANT;
    }

    private static String pattern(String error) {
        return VARIABLE_WORD.matcher(error).replaceAll("#");
    }

    private static String clip(String error) {
        return error.codePointCount(0, error.length()) <= MAX_ERROR_CODE_POINTS
                ? error
                : error.substring(0, error.offsetByCodePoints(0, MAX_ERROR_CODE_POINTS));
    }

    private static Overview.Cause merge(Overview.Cause one, Overview.Cause other) {
        return new Overview.Cause(one.waitsFor(), one.target(), commonStart(one.error(), other.error()),
                one.count() + other.count(), one.needAttention() + other.needAttention(),
                other.oldest().createdWallMillis() < one.oldest().createdWallMillis() ? other.oldest() : one.oldest(),
                Math.max(one.newestWallMillis(), other.newestWallMillis()));
    }

    private static String commonStart(String one, String other) {
        return other.startsWith(one) ? one : one.substring(0, Arrays.mismatch(one.toCharArray(), other.toCharArray()));
    }

    private Overview result(boolean complete) {
        List<Overview.Cause> all = causes.values().stream()
                .sorted(Comparator.comparingInt(Overview.Cause::needAttention).thenComparingInt(Overview.Cause::count)
                        .reversed())
                .toList();
        return new Overview(startedWallMillis, complete, all.stream().mapToInt(Overview.Cause::count).sum(),
                all.stream().mapToInt(Overview.Cause::needAttention).sum(),
                all.stream().filter(cause -> cause.waitsFor() == Overview.Party.OPERATOR)
                        .mapToInt(Overview.Cause::count).sum(),
                all.stream().limit(MAX_CAUSES).toList(), Math.max(0, all.size() - MAX_CAUSES));
    }
}
