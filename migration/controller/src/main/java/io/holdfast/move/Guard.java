package io.holdfast.move;

import io.holdfast.api.Mode;
import io.holdfast.move.check.BypassScan;
import io.holdfast.move.check.Checker;
import io.holdfast.move.check.Checker.Watched;
import io.holdfast.move.check.Origins;
import io.holdfast.move.data.GuardMark;
import io.holdfast.move.data.Records;
import io.holdfast.move.gate.Verdict.Level;
import io.holdfast.move.settings.Settings;
import io.holdfast.move.settings.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
    /** Null if no flows identify the transactions of the service. */
    private final @Nullable BypassScan bypassScan;
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(4, Thread.ofPlatform().daemon()
            .name("holdfast-guard-", 0).factory());
    private final Map<String, String> problems = new ConcurrentHashMap<>();
    private long badSinceNanos;
    private long judgedNanos = System.nanoTime() - GAP_NANOS;
    private volatile @Nullable Judged latest;

    private record Judged(Situation situation, long atNanos) {}

    Guard(Context context) {
        this.context = context;
        Settings settings = context.settings();
        checker = new Checker(context.evidence(), context.records(), List.of(
                oldEngine(context),
                new Watched(settings.fresh().name(), Mode.TCC, context.fresh(),
                        new Origins(context.freshTransactions(), settings, settings.fresh().name(),
                                settings.fresh().flows(), (flow, ago) -> {
                                }))));
        bypassScan = settings.old().flows().isEmpty()
                ? null
                : new BypassScan(context.oldTransactions(), oldEngine(context), context.evidence(), context.records(),
                        Duration.ofNanos(Math.max(GAP_NANOS, settings.gates().window().toNanos())));
    }

    private static Watched oldEngine(Context context) {
        Settings settings = context.settings();
        return new Watched(settings.old().name(), settings.old().mode(), context.old(),
                new Origins(context.oldTransactions(), settings, settings.old().name(), settings.old().flows(),
                        context.records()::flow));
    }

    void start() {
        var unused = threads.scheduleWithFixedDelay(() -> safely("reconciliation failed", checker::round), 0,
                CHECK_MILLIS, TimeUnit.MILLISECONDS);
        unused = threads.scheduleWithFixedDelay(() -> safely("gate evaluation failed", this::judge), 0,
                JUDGE_MILLIS, TimeUnit.MILLISECONDS);
        unused = threads.scheduleWithFixedDelay(() -> safely("journal cleanup failed", this::forget), JUDGE_MILLIS,
                JUDGE_MILLIS, TimeUnit.MILLISECONDS);
        if (bypassScan != null) {
            Runnable scan = bypassScan::scan;
            unused = threads.scheduleWithFixedDelay(() -> safely("bypass scan failed", scan), 0, JUDGE_MILLIS,
                    TimeUnit.MILLISECONDS);
        }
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

    private void judge() {
        Situation now = Situation.of(context);
        if (now.row().revision() > 0 && now.row().changedAt() == 0) {
            context.records().date(now.row().revision());
        }
        latest = new Judged(now, System.nanoTime());
        List<String> troubles = new ArrayList<>(now.troubles());
        if (bypassScan != null) {
            Optional<String> obstacle = bypassScan.obstacle();
            obstacle.ifPresent(troubles::add);
            say("bypass scan overdue", obstacle.orElse(""));
        }
        context.records().guard(String.join("; ", troubles));
        boolean isTimeToGoBack = isTimeToGoBack(now);
        Step step = now.step();
        if (step == null) {
            return;
        }
        long judged = now.row().revision();
        if (now.sendsToNew() && isTimeToGoBack) {
            String why = now.verdicts().stream().filter(verdict -> verdict.level() == now.level())
                    .map(verdict -> verdict.text()).findFirst().orElse("");
            safely("rollback deferred to the next evaluation", () -> {
                long revision = Changes.back(context, judged, Changes.GUARD, why);
                LOG.warn("rolled back all traffic to {} (revision {}): {}", now.settings().old().name(), revision, why);
            });
            return;
        }
        Step next = now.settings().after(step);
        if (now.settings().isAuto() && now.row().isStep() && next != null && now.obstacles(next).isEmpty()) {
            safely("cannot advance to " + next, () -> {
                long revision = Changes.go(context, judged, now.settings(), next, true, Changes.GUARD,
                        "all gates passed");
                LOG.info("{} is at {} (revision {})", now.settings().service(), next, revision);
            });
        }
    }

    /** At once, or after two bad windows. */
    private boolean isTimeToGoBack(Situation now) {
        long at = System.nanoTime();
        if (now.level() != Level.BAD || at - judgedNanos > GAP_NANOS) {
            badSinceNanos = at;
        }
        judgedNanos = at;
        return now.level() == Level.BAD_AT_ONCE || now.level() == Level.BAD
                && at - badSinceNanos >= now.settings().gates().window().toNanos();
    }

    private void forget() {
        Records records = context.records();
        Settings settings = context.stored();
        while (records.forget(settings.keep()) > 0) {
            // As long as there are some.
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        checker.close();
    }
}
