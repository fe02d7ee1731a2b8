package io.holdfast.move;

import io.holdfast.migration.MigrationException;
import io.holdfast.migration.journal.Completion;
import io.holdfast.migration.settings.Settings;
import io.holdfast.migration.settings.Step;
import io.holdfast.migration.settings.UpstreamSettings;
import io.holdfast.router.internal.journal.Change;
import io.holdfast.router.internal.journal.RulesRow;
import io.holdfast.router.rules.Rule;
import io.holdfast.router.rules.Rules;
import io.holdfast.router.rules.Share;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Enters other rules. Each change is one row, and it holds from its commit on. */
final class Changes {

    /** How rows say that the guard has gone back. */
    static final String GUARD = "guard";
    private static final String BACK = "{}";
    private static final int TRIES = 500;
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private Changes() {
    }

    /**
     * Goes to a step, with the rules for merchants and domains that counted before a way back.
     *
     * @param after  the revision that was judged: a change since then, such as a way back, stays
     * @param goesOn whether a guard may go on from there by itself
     * @return the revision
     * @throws MigrationException if the rules have changed since then, or a rule contradicts the step
     */
    static long go(Context context, long after, Settings settings, Step to, boolean goesOn, String by, String reason) {
        Rules base = context.history().beforeTheWayBack();
        if (to.weight() == Share.ALL) {
            requireNothingStays(base, settings);
        }
        Share catchAll = base.forAll();
        if (catchAll != null && catchAll.weight() > 0
                && settings.others().stream().anyMatch(other -> other.name().equals(catchAll.upstream()))) {
            throw new MigrationException("step " + to + " would replace the catch-all rule for " + catchAll.upstream()
                    + ". Change it first: holdfast migrate rules FILE");
        }
        Rules next = to.applyTo(base, settings.service() + "-" + (after + 1), remainder(settings, base).name(),
                settings.fresh().name());
        return enter(context, after,
                goesOn
                        ? Change.advance(next.toJson(), settings.toJson(), by, reason)
                        : Change.override(next.toJson(), by, reason));
    }

    /** Returns the upstream for the traffic that a step does not move: an additional one if it is the default, else the old engine. */
    static UpstreamSettings remainder(Settings settings, Rules rules) {
        return settings.others().stream().filter(other -> other.name().equals(rules.fallback())).findFirst()
                .orElse(settings.old());
    }

    /** At 100 % a rule that keeps requests on the old side would move them with the next step, unseen. */
    private static void requireNothingStays(Rules rules, Settings settings) {
        for (Rule rule : rules.rules()) {
            if (!rule.isForAll() && (settings.isSource(rule.share().upstream()) || rule.share().weight() < Share.ALL)) {
                throw new MigrationException(
                        "cannot advance to 100% while a rule keeps traffic on the old engine: merchants "
                                + rule.merchants()
                                + ", domains " + rule.domains() + ". Change it first: holdfast migrate rules FILE");
            }
        }
    }

    /** Sends every request to the old side, whatever else changes at this moment. */
    static long back(Context context, String by, String reason) {
        for (int i = 1; i < TRIES; i++) {
            long newest = context.rules().latest().revision();
            if (context.rules().enter(newest, Change.override(BACK, by, reason))) {
                return newest + 1;
            }
        }
        return back(context, context.rules().latest().revision(), by, reason);
    }

    /** @param after the revision that was judged */
    static long back(Context context, long after, String by, String reason) {
        return enter(context, after, Change.override(BACK, by, reason));
    }

    /** Records the {@link Completion} of the migration under the rules that were checked. */
    static void finish(Context context, History.Present checked, long idleSinceMillis) {
        enter(context, checked.newest().revision(),
                Change.finish(checked.problem().isEmpty() ? checked.newest().document() : checked.rules().toJson(),
                        idleSinceMillis));
    }

    /** @throws MigrationException if there is a newer revision */
    static long enter(Context context, long after, Change change) {
        if (!context.rules().enter(after, change)) {
            throw new MigrationException("the rules were changed concurrently, so this change was not applied. Check "
                    + "holdfast migrate status and retry");
        }
        return after + 1;
    }

    /**
     * Waits for the first request that the new rules have decided, for ten seconds at most.
     *
     * @return how long after the change the last request was decided by older rules, in milliseconds; -1 if none has come
     */
    static long awaitSwitch(Context context, long revision) {
        RulesRow row = context.rules().latest();
        if (row.revision() != revision) {
            return -1;
        }
        long end = System.nanoTime() + PATIENCE_NANOS;
        long millis;
        do {
            LockSupport.parkNanos(LOOK_NANOS);
            millis = context.evidence().switchMillis(revision, row.changedAt());
        } while (millis < 0 && System.nanoTime() - end < 0);
        return millis;
    }
}
