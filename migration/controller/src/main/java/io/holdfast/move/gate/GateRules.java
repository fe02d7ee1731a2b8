package io.holdfast.move.gate;

import io.holdfast.move.data.Instance;
import io.holdfast.move.data.Side;
import io.holdfast.move.gate.Verdict.Level;
import io.holdfast.move.settings.Settings.Gates;
import io.holdfast.move.settings.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Evaluates the gates as a pure function of their inputs. */
public final class GateRules {

    /** So many failures more than expected are no accident: five standard deviations, and three for small numbers. */
    private static final double DEVIATIONS = 5;
    private static final double SMALL = 3;
    private static final double OLD_P95 = 0.95;

    private GateRules() {
    }

    /** What each gate says. Without a step only those about processes and requests that wait for a person. */
    public static List<Verdict> judge(Gates gates, GateInputs now) {
        List<Verdict> verdicts = new ArrayList<>();
        Step step = now.step();
        verdicts.add(mismatches(gates, now));
        if (step != null) {
            verdicts.add(failed(gates, now.old(), now.fresh()));
            verdicts.add(slow(gates, now.old(), now.fresh()));
            verdicts.add(changedOver(gates, now.fresh()));
            if (step.kind() == Step.Kind.SHADOW) {
                verdicts.add(copies(gates, now));
            }
            verdicts.add(at(now.sinceStep() < gates.least(), Level.WAIT, "least", now.sinceStep() + " of "
                    + gates.least() + " required requests received in this step"));
            verdicts.add(at(now.adopted() > 0, Level.WAIT, "callers", now.adopted()
                    + " requests bypassed the router in the last " + gates.window().toSeconds() + " s"));
        }
        long behind = now.instances().stream().filter(one -> one.rules() < now.revision()).count();
        verdicts.add(at(behind > 0, Level.WAIT, "instances", behind + " of " + now.instances().size()
                + " instances have not applied revision " + now.revision() + ": " + now.instances().stream()
                        .filter(one -> one.rules() < now.revision()).map(Instance::name).findFirst().orElse("")));
        return verdicts;
    }

    /** What the old side has done wrong is no reason to send it more. */
    private static Verdict mismatches(Gates gates, GateInputs now) {
        return now.freshMismatches() > gates.mismatches()
                ? new Verdict("mismatches", Level.BAD_AT_ONCE, now.freshMismatches()
                        + " requests on the new engine need manual review")
                : at(now.mismatches() > gates.mismatches(), Level.WAIT, "mismatches", now.mismatches()
                        + " requests need manual review");
    }

    private static Verdict at(boolean isWrong, Level level, String gate, String text) {
        return new Verdict(gate, isWrong ? level : Level.GOOD, text);
    }

    /** Both numbers vary by chance: the fewer requests the old side had, the less is known about its rate. */
    private static Verdict failed(Gates gates, Side old, Side fresh) {
        double expected = fresh.requests() * (old.failureRate() + gates.failed());
        double variance = old.requests() == 0 ? expected : expected * (1 + (double) fresh.requests() / old.requests());
        return at(fresh.failed() > expected + DEVIATIONS * Math.sqrt(variance) + SMALL, Level.BAD_AT_ONCE, "failed",
                fresh.failed() + " of " + fresh.requests() + " requests failed on the new engine, compared with "
                        + percent(old.failureRate()) + " on the old one");
    }

    private static Verdict slow(Gates gates, Side old, Side fresh) {
        if (fresh.requests() < gates.least() || old.requests() < gates.least()) {
            return new Verdict("slow", Level.GOOD, "too few requests to compare");
        }
        long usual = old.percentile(OLD_P95);
        double slower = fresh.slowerThan(usual);
        return at(slower > gates.slow(), Level.BAD, "slow", percent(slower)
                + " of the requests on the new engine exceed the old engine's p95 latency of " + usual + " ms");
    }

    private static Verdict changedOver(Gates gates, Side fresh) {
        long all = fresh.requests() + fresh.left();
        return at(fresh.left() > SMALL && fresh.left() > all * gates.changedOver(), Level.BAD, "changedOver",
                fresh.left() + " of " + all + " requests failed over to the old engine");
    }

    private static Verdict copies(Gates gates, GateInputs now) {
        return now.copies().compared() < gates.least()
                ? new Verdict("differs", Level.WAIT, now.copies().compared() + " of " + gates.least()
                        + " required shadow requests compared")
                : at(now.copies().differ() > now.copies().compared() * gates.differs(), Level.WAIT, "differs",
                        now.copies().differ() + " of " + now.copies().compared()
                                + " shadow requests had a different outcome");
    }

    private static String percent(double share) {
        return String.format(Locale.ROOT, "%.2f%%", share * 100);
    }
}
