package io.holdfast.move;

import io.holdfast.migration.settings.Settings;
import io.holdfast.migration.settings.UpstreamSettings;
import io.holdfast.move.data.Side;
import io.holdfast.move.gate.GateRules;
import io.holdfast.move.gate.Verdict;
import io.holdfast.move.gate.Verdict.Level;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.internal.dtm.DtmClient;
import java.util.List;

/** Collects the evidence for the gate that detects a {@link Backlog}. */
record BacklogGate(Context context, Settings.Gates gates) {

    private static final int BASELINE_SIZE = 100;

    /** @param stepMillis how long the current step has lasted; earlier requests block advancing, but do not cause a rollback */
    Verdict evaluate(UpstreamSettings upstream, long stepMillis) {
        try {
            Backlog overdue = Backlog.read(context, upstream).filter(Backlog.Entry::isOverdue);
            return new Verdict(GateRules.BACKLOG, overdue.entries().isEmpty() ? Level.GOOD : level(overdue, stepMillis),
                    overdue.text());
        } catch (EngineException e) {
            return new Verdict(GateRules.BACKLOG, Level.WAIT,
                    "cannot check the backlog of " + upstream.name() + ": " + e.getMessage());
        }
    }

    private Level level(Backlog overdue, long stepMillis) {
        long now = context.evidence().now();
        long period = Math.min(stepMillis, gates.window().toMillis() + Backlog.PATIENCE_MILLIS);
        long from = now - period;
        long to = now - Backlog.PATIENCE_MILLIS;
        GateRules.Sample recent = new GateRules.Sample(
                overdue.filter(one -> one.routedAgoMillis() <= period).entries().size(),
                context.evidence().sides(from, to).getOrDefault(overdue.upstream(), Side.empty(overdue.upstream()))
                        .requests());
        // The old engine is queried only if a flawless baseline would call for a rollback.
        if (overdue.upstream().equals(context.settings().fresh().name())
                && GateRules.completesLess(gates, new GateRules.Sample(0, BASELINE_SIZE), recent)
                && GateRules.completesLess(gates, baseline(from, to), recent)) {
            return Level.BAD;
        }
        return overdue.entries().size() > recent.requests() * gates.failed() ? Level.WAIT : Level.GOOD;
    }

    /** Queries single transactions, because a list reads the whole store on Redis and BoltDB. Empty if the old engine is unavailable. */
    private GateRules.Sample baseline(long from, long to) {
        List<String> gids = context.evidence().gids(context.settings().old().name(), from, to, BASELINE_SIZE);
        DtmClient old = context.oldTransactions();
        long unfinished = 0;
        try {
            for (String gid : gids) {
                if (old.query(gid).transaction().isOpen()) {
                    unfinished++;
                }
            }
        } catch (EngineException e) {
            return new GateRules.Sample(0, 0);
        }
        return new GateRules.Sample(unfinished, gids.size());
    }
}
