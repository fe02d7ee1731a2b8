package io.holdfast.admission.flow;

import io.holdfast.engine.Coordinator;
import io.holdfast.engine.FairShare;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the queries that read many transactions one at a time, so that a command waits for at most one of them. Tenants take turns. A
 * tenant that keeps searching gets a tenth of the time, and its occasional search runs at full speed. Thread-safe.
 */
final class SearchTime {

    /** A query that takes one unit of time uses up this many of its tenant's credit. */
    private static final int COST_FACTOR = 10;
    /** Pays for the time budget of one search request. */
    private static final long CREDIT_NANOS = 4_000_000_000L;
    /** A query that takes longer has waited for something that its tenant did not cause. */
    private static final long MAX_CHARGED_NANOS = 10_000_000;
    private static final int MAX_WAITING = 4_096;

    private final FlowClock clock;
    private final FairShare waiting = new FairShare(MAX_WAITING);
    private final Map<String, Account> accounts = new HashMap<>();
    /** The accounts with a query that may run now. */
    private final Queue<Account> turns = new ArrayDeque<>();
    private boolean isRunning;

    private static final class Account {
        final String tenant;
        /** The first one is running, has a turn, or waits for credit. */
        final Queue<Supplier<CompletableFuture<?>>> queries = new ArrayDeque<>();
        /** When the time that it has used is paid for. */
        long paidAtNanos;

        Account(String tenant, long nowNanos) {
            this.tenant = tenant;
            this.paidAtNanos = nowNanos;
        }
    }

    SearchTime(FlowClock clock) {
        this.clock = clock;
    }

    <T extends @Nullable Object> CompletableFuture<T> run(String tenant, Supplier<CompletableFuture<T>> query) {
        if (!waiting.tryAcquire(tenant)) {
            return CompletableFuture
                    .failedFuture(new Coordinator.Overloaded("too many searches are waiting: try again later"));
        }
        CompletableFuture<Supplier<CompletableFuture<T>>> due = new CompletableFuture<>();
        CompletableFuture<T> result = due.thenCompose(Supplier::get);
        synchronized (this) {
            Account account = accounts.computeIfAbsent(tenant, name -> new Account(name, clock.nanos()));
            account.queries.add(() -> {
                due.complete(query);
                return result;
            });
            if (account.queries.size() == 1) {
                awaitTurn(account);
            }
        }
        startNext();
        // A caller that gives up must not end the turn.
        return result.copy();
    }

    private void awaitTurn(Account account) {
        long debtNanos = account.paidAtNanos - CREDIT_NANOS - clock.nanos();
        if (debtNanos <= 0) {
            turns.add(account);
            return;
        }
        clock.schedule(debtNanos, () -> {
            synchronized (this) {
                turns.add(account);
            }
            startNext();
        });
    }

    private void startNext() {
        Account account;
        Supplier<CompletableFuture<?>> query;
        synchronized (this) {
            if (isRunning || turns.isEmpty()) {
                return;
            }
            isRunning = true;
            account = turns.remove();
            query = account.queries.element();
        }
        long startedNanos = clock.nanos();
        var unused = query.get().whenComplete((result, failure) -> ended(account, startedNanos));
    }

    private synchronized void ended(Account account, long startedNanos) {
        isRunning = false;
        waiting.release(account.tenant);
        account.queries.remove();
        if (!account.tenant.equals(FairShare.NO_TENANT)) {
            account.paidAtNanos = startedNanos + Math.max(0, account.paidAtNanos - startedNanos)
                    + COST_FACTOR * Math.min(MAX_CHARGED_NANOS, clock.nanos() - startedNanos);
        }
        if (!account.queries.isEmpty()) {
            awaitTurn(account);
        }
        if (!turns.isEmpty()) {
            // Not on this thread, where queries that fail at once would nest without a bound.
            clock.schedule(0, this::startNext);
        }
    }
}
