package io.holdfast.admission.flow;

import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.admission.step.AdmissionStep;
import io.holdfast.admission.step.Chain;
import io.holdfast.api.internal.TenantNames;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.engine.FairShare;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Makes a flood of begins wait in its tenant's own queue, instead of the queues that all tenants share. While other tenants are active, a
 * tenant has a window of begins in the engine. It grows while they are about as fast as on an idle server, and shrinks otherwise, so a
 * server with spare capacity holds nothing back. Thread-safe.
 */
public final class BeginWindows implements AdmissionStep {

    private static final int MIN_WINDOW = 4;
    private static final int MAX_WINDOW = 4_096;
    /** A begin may have to wait for the running sync and a slower follower before its own write. */
    private static final int TOLERATED_FACTOR = 3;
    /** A tenant is active for this long after a begin. */
    private static final long ACTIVE_NANOS = 2_000_000_000L;
    /** The shortest duration of a begin is forgotten after two such periods, because disks and leaders change. */
    private static final long PERIOD_NANOS = 10_000_000_000L;

    private final LiveSettings settings;
    private final FlowClock clock;
    private final Map<String, Window> windows = new HashMap<>();
    private String latestTenant = FairShare.NO_TENANT;
    private long latestNanos;
    /** The last begin of any tenant other than the latest. */
    private long previousNanos;
    private long shortestNanos = Long.MAX_VALUE;
    private long shortestBeforeNanos = Long.MAX_VALUE;
    private long periodStartNanos;

    private static final class Window {
        final Queue<CompletableFuture<Void>> waiting = new ArrayDeque<>();
        int size = MIN_WINDOW;
        int inEngine;
    }

    public BeginWindows(LiveSettings settings, FlowClock clock) {
        this.settings = settings;
        this.clock = clock;
        this.periodStartNanos = clock.nanos();
        this.latestNanos = periodStartNanos - ACTIVE_NANOS;
        this.previousNanos = latestNanos;
    }

    @Override
    public CompletableFuture<Reply> admit(Command command, Chain chain) {
        Set<String> tenants = settings.current().tenants();
        if (tenants.isEmpty() || !(command instanceof Command.Begin begin)) {
            return chain.proceed(command);
        }
        String tenant = TenantNames.among(tenants, begin.gid());
        // The caller gets a copy: completing this stage from outside would skip the begin.
        return enter(tenant).thenCompose(admitted -> {
            long startedNanos = clock.nanos();
            return CompletableFuture.completedFuture(command).thenCompose(chain::proceed)
                    .whenComplete((reply, failure) -> ended(tenant, reply, clock.nanos() - startedNanos));
        }).copy();
    }

    private synchronized CompletableFuture<Void> enter(String tenant) {
        if (!tenant.equals(latestTenant)) {
            latestTenant = tenant;
            previousNanos = latestNanos;
        }
        latestNanos = clock.nanos();
        Window window = windows.computeIfAbsent(tenant, name -> new Window());
        CompletableFuture<Void> turn = new CompletableFuture<>();
        if (window.waiting.isEmpty() && hasRoom(tenant, window)) {
            window.inEngine++;
            turn.complete(null);
        } else {
            window.waiting.add(turn);
        }
        return turn;
    }

    private boolean hasRoom(String tenant, Window window) {
        long otherNanos = tenant.equals(latestTenant) ? previousNanos : latestNanos;
        return window.inEngine < window.size || tenant.equals(FairShare.NO_TENANT)
                || clock.nanos() - otherNanos >= ACTIVE_NANOS;
    }

    private void ended(String tenant, @Nullable Reply reply, long tookNanos) {
        boolean wasWritten = reply instanceof Reply.Done done && done.changed();
        List<CompletableFuture<Void>> admitted = leave(tenant, wasWritten, tookNanos);
        if (admitted.isEmpty()) {
            return;
        }
        Runnable start = () -> admitted.forEach(turn -> turn.complete(null));
        if (wasWritten) {
            start.run();
        } else {
            // Begins that are refused at once would nest without a bound.
            clock.schedule(0, start);
        }
    }

    /** @param wasWritten whether the duration includes a durable write */
    private synchronized List<CompletableFuture<Void>> leave(String tenant, boolean wasWritten, long tookNanos) {
        Window window = Objects.requireNonNull(windows.get(tenant));
        if (wasWritten) {
            boolean isFast = tookNanos / TOLERATED_FACTOR <= shortest(tookNanos);
            if (!isFast) {
                window.size = Math.max(MIN_WINDOW, window.size - 1);
            } else if (!window.waiting.isEmpty()) {
                window.size = Math.min(MAX_WINDOW, window.size + 1);
            }
        }
        window.inEngine--;
        List<CompletableFuture<Void>> admitted = new ArrayList<>(0);
        while (!window.waiting.isEmpty() && hasRoom(tenant, window)) {
            window.inEngine++;
            admitted.add(window.waiting.remove());
        }
        return admitted;
    }

    private long shortest(long tookNanos) {
        if (clock.nanos() - periodStartNanos >= PERIOD_NANOS) {
            periodStartNanos = clock.nanos();
            shortestBeforeNanos = shortestNanos;
            shortestNanos = Long.MAX_VALUE;
        }
        shortestNanos = Math.min(shortestNanos, tookNanos);
        return Math.min(shortestNanos, shortestBeforeNanos);
    }
}
