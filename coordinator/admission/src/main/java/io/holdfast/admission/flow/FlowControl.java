package io.holdfast.admission.flow;

import io.holdfast.admission.settings.FlowRule;
import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.admission.settings.Settings;
import io.holdfast.admission.step.Chain;
import io.holdfast.admission.tenant.UnfinishedCounts;
import io.holdfast.auth.Principal;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.engine.FairShare;
import io.holdfast.runtime.Leadership;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Holds the state of a node's flow rules. Only the leader receives begins, so its counts apply to the whole cluster. Thread-safe. */
public final class FlowControl {

    /** Waiting begins occupy the request window of their stream. Many more would delay its heartbeats and decisions. */
    static final int MAX_WAITING = 1_000;

    /** Longer than an election. A cluster without a begin in this time is idle, so its new leader has no warm state to continue. */
    private static final Duration IDLE_AFTER = Duration.ofMinutes(1);

    private final UnfinishedCounts counts;
    private final MeterRegistry registry;
    private final FlowClock clock;
    private final boolean hasRoles;
    private final PendingBegins pending = new PendingBegins();
    private final FairShare waiting = new FairShare(MAX_WAITING);
    private volatile RuleTable table = RuleTable.EMPTY;
    private @Nullable Leadership leadership;
    private CompletableFuture<Void> leaderChange = new CompletableFuture<>();

    /** @param hasRoles false on a server without a token, where every caller is an administrator */
    public FlowControl(LiveSettings settings, UnfinishedCounts counts, MeterRegistry registry, FlowClock clock,
            boolean hasRoles) {
        this.counts = counts;
        this.registry = registry;
        this.clock = clock;
        this.hasRoles = hasRoles;
        Gauge.builder("holdfast.rule.waiting", () -> MAX_WAITING - waiting.free())
                .description("Begins queued by flow rules")
                .register(registry);
        settings.onChange(this::update);
    }

    private void update(Settings next) {
        table = table.updated(next, counts, registry, clock.nanos());
    }

    /** The admission step that applies the rules. */
    public CompletableFuture<Reply> limit(Command command, Chain chain) {
        Principal caller = chain.caller();
        List<String> resources = hasRoles && caller.isOperator() && caller.tenant() == null
                ? List.of(caller.name())
                : List.of(caller.name(), FlowRule.ANY_RESOURCE);
        return table.limitsAnyOf(resources)
                ? new RuleCheck(chain, this, pending, resources).admit(command)
                : chain.proceed(command);
    }

    /** Makes the rules continue where the previous leader stopped. */
    public synchronized void follow(Leadership watched) {
        leadership = watched;
        leaderChange = watched.change();
        var unused = leaderChange.thenRun(this::checkLeader);
    }

    private synchronized void checkLeader() {
        if (leadership == null || !leaderChange.isDone()) {
            return;
        }
        follow(leadership);
        counts.sinceLastBegin().filter(idle -> idle.compareTo(IDLE_AFTER) < 0).ifPresent(this::takeOver);
    }

    synchronized void takeOver(Duration sinceLastBegin) {
        long now = clock.nanos();
        for (Limiter limiter : table.limiters()) {
            if (limiter instanceof RateLimiter rate) {
                rate.takeOver(now - sinceLastBegin.toNanos(), now);
            }
        }
    }

    /** Returns the usage of each rule. Locks for one limiter at a time, so that a large table does not delay begins. */
    public List<RuleUsage> usage() {
        return table.usage(this::usageOf);
    }

    private synchronized long usageOf(Limiter limiter) {
        return limiter.usage(clock.nanos());
    }

    RuleTable table() {
        return table;
    }

    /**
     * Charges all limits or none. A refusal names the rule that takes longest to admit a retry.
     *
     * @param tenant  whose share of the queue it would use
     * @param mayWait false to use a slot in the queue ahead of time
     */
    synchronized Verdict admit(List<Limit> limits, String tenant, boolean mayWait) {
        // Requests that waited for the election may be notified of its end first.
        checkLeader();
        long now = clock.nanos();
        long longestDelay = 0;
        Verdict.Refused refusal = null;
        for (Limit limit : limits) {
            long delay = limit.limiter().delayNanos(limit.rule(), now);
            long excess = delay - limit.maxDelayNanos();
            boolean isQueueFull = excess <= 0 && mayWait && !waiting.hasRoomFor(tenant);
            long retryAfter = isQueueFull ? delay : excess;
            if (retryAfter > (refusal == null ? 0 : refusal.retryAfterNanos())) {
                refusal = new Verdict.Refused(limit, retryAfter, isQueueFull);
            }
            longestDelay = Math.max(longestDelay, delay);
        }
        if (refusal != null) {
            return refusal;
        }
        boolean waits = mayWait && longestDelay > 0;
        for (Limit limit : limits) {
            boolean causesWait = waits && limit.maxDelayNanos() > 0
                    && limit.limiter().delayNanos(limit.rule(), now) > 0;
            (causesWait ? limit.meters().waited() : limit.meters().passed()).increment();
            limit.limiter().charge(limit.rule(), now);
        }
        return new Verdict.Admitted(limits, tenant, waits && waiting.tryAcquire(tenant) ? longestDelay : 0);
    }

    /** Admits work that must not be refused. It is charged up to the overdraft, so that the debt remains bounded. */
    synchronized Verdict force(List<Limit> limits) {
        long now = clock.nanos();
        List<Limit> charged = limits.stream().filter(limit -> mayOverdraw(limit, now)).toList();
        for (Limit limit : limits) {
            boolean isExceeded = limit.limiter().delayNanos(limit.rule(), now) > limit.maxDelayNanos();
            (isExceeded ? limit.meters().exceeded() : limit.meters().passed()).increment();
        }
        charged.forEach(limit -> limit.limiter().charge(limit.rule(), now));
        return new Verdict.Admitted(charged, FairShare.NO_TENANT, 0);
    }

    private static boolean mayOverdraw(Limit limit, long now) {
        return limit.rule().count() > 0 && limit.limiter().mayOverdraw(limit.rule(), now);
    }

    /** Starts an admitted begin when it is due. */
    void whenDue(Verdict.Admitted admitted, Runnable start) {
        if (admitted.delayNanos() == 0) {
            start.run();
            return;
        }
        clock.schedule(admitted.delayNanos(), () -> {
            waiting.release(admitted.tenant());
            start.run();
        });
    }
}
