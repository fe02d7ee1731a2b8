package io.holdfast.move;

import io.holdfast.migration.MigrationException;
import io.holdfast.migration.settings.Settings;
import io.holdfast.migration.settings.Step;
import io.holdfast.migration.settings.UpstreamSettings;
import io.holdfast.move.check.BypassScan;
import io.holdfast.move.check.Checker;
import io.holdfast.move.check.Checker.Watched;
import io.holdfast.move.check.Origins;
import io.holdfast.move.data.GuardMark;
import io.holdfast.move.etcd.EtcdStatus;
import io.holdfast.move.gate.Verdict;
import io.holdfast.move.gate.Verdict.Level;
import io.holdfast.router.internal.journal.Change;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches a move: compares the journal with the engines, judges the gates, goes back, and forward if it may. It has no state to lose, and
 * several may run: one write wins.
 */
final class Guard implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Guard.class);
    private static final long CHECK_MILLIS = 500;
    private static final long JUDGE_MILLIS = 5_000;

    /** A longer pause between two judgements breaks a series of bad ones. */
    private static final long GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(GuardMark.GONE_MILLIS);

    private final Context context;
    private final Checker checker;
    /** One for each retired engine whose flows are configured. */
    private final List<BypassScan> bypassScans;
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(5, Thread.ofPlatform().daemon()
            .name("holdfast-guard-", 0).factory());
    private final Map<String, String> problems = new ConcurrentHashMap<>();
    private long badSinceNanos;
    private @Nullable Step judgedStep;
    private long judgedNanos = System.nanoTime() - GAP_NANOS;
    private volatile @Nullable Judged latest;
    private volatile @Nullable EtcdStatus etcd;

    private record Judged(Situation situation, long atNanos) {}

    Guard(Context context) {
        this.context = context;
        Settings settings = context.settings();
        checker = new Checker(context.evidence(), context.records(),
                settings.all().stream().map(upstream -> watch(context, upstream)).toList());
        Duration window = Duration.ofNanos(Math.max(GAP_NANOS, settings.gates().window().toNanos()));
        bypassScans = settings.sources().stream().filter(source -> !source.flows().isEmpty())
                .map(source -> new BypassScan(context.transactions(source), watch(context, source), context.evidence(),
                        context.records(), checker.duplicates(), window))
                .toList();
    }

    private static Watched watch(Context context, UpstreamSettings upstream) {
        Origins.BypassListener bypassing = (flow, agoMillis) -> {
            if (context.settings().isSource(upstream.name())) {
                context.records().flow(flow, agoMillis);
            }
        };
        return new Watched(upstream.name(), upstream.mode(), context.access(upstream).engine(),
                new Origins(context.transactions(upstream), context.settings(), upstream.name(), upstream.flows(),
                        bypassing));
    }

    void start() {
        JournalRetention retention = new JournalRetention(context);
        var unused = threads.scheduleWithFixedDelay(() -> safely("reconciliation failed", checker::round), 0,
                CHECK_MILLIS, TimeUnit.MILLISECONDS);
        unused = threads.scheduleWithFixedDelay(() -> safely("gate evaluation failed", this::judge), 0,
                JUDGE_MILLIS, TimeUnit.MILLISECONDS);
        unused = threads.scheduleWithFixedDelay(() -> safely("journal cleanup failed", retention::expire), JUDGE_MILLIS,
                JUDGE_MILLIS, TimeUnit.MILLISECONDS);
        unused = threads.scheduleWithFixedDelay(
                () -> safely("bypass scan failed", () -> bypassScans.forEach(BypassScan::scan)), 0, JUDGE_MILLIS,
                TimeUnit.MILLISECONDS);
        unused = threads.scheduleWithFixedDelay(() -> safely("etcd check failed", this::checkEtcd), 0, JUDGE_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    /** Runs as a separate task, so that an unreachable etcd delays neither the gates nor the page. */
    void checkEtcd() {
        Optional<EtcdStatus> status = context.etcd().maintain();
        etcd = status.orElse(null);
        say("etcd differs", status.filter(EtcdStatus::differs).map(EtcdStatus::text).orElse(""));
    }

    /** Returns the result of the last check; empty before the first one, or if no etcd is configured. */
    Optional<EtcdStatus> etcd() {
        return Optional.ofNullable(etcd);
    }

    /** What was judged last; null before the first time, and if that is long ago. */
    @Nullable
    Situation latest() {
        Judged last = latest;
        return last == null || System.nanoTime() - last.atNanos() > GAP_NANOS ? null : last.situation();
    }

    /** What does not work now; empty if all does. */
    String problem() {
        return String.join("; ", problems.values());
    }

    private void safely(String what, Runnable work) {
        try {
            work.run();
            say(what, "");
        } catch (RuntimeException e) {
            say(what, what + ": " + e.getMessage());
        }
    }

    /** Says once that a problem begins, and once that it is over. */
    private void say(String what, String problem) {
        String before = problem.isEmpty() ? problems.remove(what) : problems.put(what, problem);
        if (problem.isEmpty() && before != null) {
            LOG.info("resolved: {}", what);
        } else if (!problem.isEmpty() && before == null) {
            LOG.warn("{}", problem);
        }
    }

    /** Evaluates the gates once and acts on the result. */
    void judge() {
        Situation now = Situation.of(context);
        Optional<String> report = new ClosedGates(context).unrecorded(latest());
        if (report.isPresent()) {
            LOG.warn("{}", report.get());
            Changes.enter(context, now.row().revision(), Change.gateReport(now.row().document(), report.get()));
            now = Situation.of(context);
        }
        actOn(now);
    }

    private void actOn(Situation now) {
        if (now.row().revision() > 0 && now.row().changedAt() == 0) {
            context.records().date(now.row().revision());
        }
        latest = new Judged(now, System.nanoTime());
        List<String> troubles = new ArrayList<>(now.troubles());
        List<String> overdue = bypassScans.stream().flatMap(scan -> scan.obstacle().stream()).toList();
        troubles.addAll(overdue);
        say("bypass scan overdue", String.join("; ", overdue));
        context.records().guard(String.join("; ", troubles));
        boolean isRollbackDue = isTimeToGoBack(now) && (now.sendsToNew() || now.isOtherUpstreamFailing());
        Optional<String> obstacle = isRollbackDue ? now.rollbackObstacle() : Optional.empty();
        say("rollback withheld", obstacle.map(reason -> "rollback withheld: " + reason).orElse(""));
        safely("rollback deferred to the next evaluation", () -> {
            if (isRollbackDue && obstacle.isEmpty()) {
                rollBack(now);
            }
        });
        safely("cannot advance", () -> {
            if (troubles.isEmpty()) {
                advanceIfDue(now);
            }
        });
    }

    private void rollBack(Situation now) {
        String why = now.verdicts().stream().filter(verdict -> verdict.level() == now.level()).map(Verdict::text)
                .findFirst().orElse("");
        long revision = Changes.back(context, now.row().revision(), Changes.GUARD, why);
        LOG.warn("rolled back all traffic to {} (revision {}): {}", now.settings().old().name(), revision, why);
    }

    /** Continues only from a revision that an advance wrote, and only if it is still the latest. A rollback therefore stays in effect. */
    private void advanceIfDue(Situation now) {
        Step next = now.step() == null ? null : now.settings().after(now.step());
        if (!now.settings().isAuto() || !now.row().isStep() || next == null || !now.obstacles(next).isEmpty()) {
            return;
        }
        List<String> uncopied = Preparation.run(context, LOG::info);
        if (!uncopied.isEmpty()) {
            throw new MigrationException(String.join("; ", uncopied));
        }
        long revision = Changes.go(context, now.row().revision(), now.settings(), next, true, Changes.GUARD,
                "all gates passed");
        LOG.info("{} is at {} (revision {})", now.settings().service(), next, revision);
    }

    /** A short disturbance, such as a leader election, stays in the window for its whole length. A delayed rollback waits longer. */
    private boolean isTimeToGoBack(Situation now) {
        long at = System.nanoTime();
        if (now.level() != Level.BAD || !Objects.equals(now.step(), judgedStep) || at - judgedNanos > GAP_NANOS) {
            badSinceNanos = at;
        }
        judgedNanos = at;
        judgedStep = now.step();
        return now.level() == Level.BAD_AT_ONCE || now.level() == Level.BAD
                && at - badSinceNanos >= now.settings().gates().window().toNanos() / 2 * 3;
    }

    @Override
    public void close() {
        threads.shutdownNow();
        checker.close();
    }
}
