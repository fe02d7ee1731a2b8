package io.holdfast.admin.overview;

import io.holdfast.admin.TimeBudget;
import io.holdfast.auth.Principal;
import io.holdfast.engine.Coordinator;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Shares large overviews between callers, for a time that grows with their size. More consoles then cost no more CPU. Thread-safe. */
public final class Overviews {

    /** Smaller ones are cheap, and always current. */
    private static final int MIN_SHARED_TRANSACTIONS = 1_000;
    private static final Duration AGE_PER_TRANSACTION = Duration.ofNanos(200_000);
    private static final Duration MAX_AGE = Duration.ofSeconds(30);

    private final Map<Scope, Shared> shared = new HashMap<>();

    private record Scope(@Nullable String tenantOfCaller, String gidPrefix) {}

    private record Shared(long startedNanos, CompletableFuture<Overview> result) {

        boolean isExpired() {
            Duration age = Duration.ofNanos(System.nanoTime() - startedNanos);
            if (!result.isDone()) {
                return age.compareTo(MAX_AGE) > 0;
            }
            int size = result.isCompletedExceptionally() ? 0 : result.join().unfinished();
            return size <= MIN_SHARED_TRANSACTIONS || age.compareTo(MAX_AGE) > 0
                    || age.compareTo(AGE_PER_TRANSACTION.multipliedBy(size)) > 0;
        }
    }

    /** @param coordinator the engine as {@code caller} sees it */
    public synchronized CompletableFuture<Overview> get(Coordinator coordinator, Principal caller, String gidPrefix,
            Executor executor) {
        shared.values().removeIf(Shared::isExpired);
        return shared.computeIfAbsent(new Scope(caller.tenant(), gidPrefix), scope -> new Shared(System.nanoTime(),
                new OverviewScan(coordinator, gidPrefix, executor, TimeBudget.ofRequest()).run())).result().copy();
    }
}
