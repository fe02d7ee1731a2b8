package io.holdfast.move.gate;

import io.holdfast.migration.settings.Settings.Gates;
import io.holdfast.migration.settings.Step;
import io.holdfast.move.data.Instance;
import io.holdfast.move.data.Side;
import io.holdfast.move.gate.Verdict.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Evaluates the gates as a pure function of their inputs. */
public final class GateRules {

    /** The name of the gate for additional upstreams. */
    public static final String UPSTREAMS = "upstreams";
    /** The name of the gate for requests that need manual review. */
    public static final String MISMATCHES = "mismatches";
    /** The name of the gate for transactions that an engine has accepted but does not complete. */
    public static final String BACKLOG = "backlog";
    /** The name of the gate for transactions of which only some requests used the proxy. */
    public static final String SPLIT = "split";

    /** So many failures more than expected are no accident: five standard deviations, and three for small numbers. */
    private static final double DEVIATIONS = 5;
    private static final double SMALL = 3;
    private static final double MOST = 0.5;
    private static final double OLD_P95 = 0.95;
    /** A request is slow only beyond both margins, which absorb jitter and the cost of a replicated write. */
    private static final double SLOW_FACTOR = 1.5;
    private static final long SLOW_MARGIN_MILLIS = 20;
    private static final double SLOW_DEVIATIONS = 3;
    /** Fewer requests have no p95. */
    private static final int MIN_BASELINE = 20;
    private static final String ASYNC_SAGA = Side.CLASS_PREFIX + "saga";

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
                ? new Verdict(MISMATCHES, Level.BAD_AT_ONCE, needReview(now.freshMismatches()) + " on the new engine")
                : at(now.mismatches() > gates.mismatches(), Level.WAIT, MISMATCHES, needReview(now.mismatches()));
    }

    /** Describes a number of mismatches. */
    public static String needReview(long requests) {
        return requests + (requests == 1 ? " request needs" : " requests need") + " manual review";
    }

    private static Verdict at(boolean isWrong, Level level, String gate, String text) {
        return new Verdict(gate, isWrong ? level : Level.GOOD, text);
    }

    /** Both numbers vary by chance: the fewer requests the old side had, the less is known about its rate. */
    private static boolean failsMoreOften(Gates gates, Side old, Side fresh) {
        double expected = 0;
        double variance = 0;
        for (Map.Entry<String, Side> entry : fresh.byClass().entrySet()) {
            Side before = old.ofClass(entry.getKey());
            boolean isFragile = before.failed() > SMALL && before.failureRate() > old.failureRate();
            double ofClass = entry.getValue().requests() * ((isFragile ? before : old).failureRate() + gates.failed());
            expected += ofClass;
            variance += isFragile ? variance(ofClass, before, entry.getValue()) : variance(ofClass, old, fresh);
        }
        return isSignificant(fresh.failed(), expected, variance);
    }

    private static double variance(double expected, Side old, Side fresh) {
        return old.requests() == 0 ? expected : expected * (1 + (double) fresh.requests() / old.requests());
    }

    private static boolean isSignificant(long observed, double expected, double variance) {
        return observed > expected + DEVIATIONS * Math.sqrt(variance) + SMALL;
    }

    /** Applies the limits for failures and failovers to an additional upstream. */
    public static Verdict otherUpstream(Gates gates, Side old, Side other) {
        return new Verdict(UPSTREAMS,
                failsMoreOften(gates, old, other) ? Level.BAD_AT_ONCE : changedOver(gates, other).level(),
                other.failed() + " of " + other.requests() + " requests failed on " + other.name() + ", and "
                        + other.left() + " more failed over");
    }

    /**
     * Detects an engine that accepts Sagas but does not complete them. Sagas may legitimately run for long, so only a comparison with the
     * old engine's Sagas of the same period justifies a rollback.
     */
    public static Verdict stalled(Gates gates, Side old, Side fresh) {
        Side before = old.ofClass(ASYNC_SAGA);
        Side sagas = fresh.ofClass(ASYNC_SAGA);
        String text = sagas.undecided() + " of " + sagas.requests()
                + " Sagas on the new engine are undecided after ten seconds";
        if (before.requests() < MIN_BASELINE) {
            return at(sagas.undecided() > SMALL + sagas.requests() / 2.0, Level.WAIT, "stalled", text);
        }
        return at(completesLess(gates, new Sample(before.undecided(), before.requests()),
                new Sample(sagas.undecided(), sagas.requests())), Level.BAD, "stalled", text);
    }

    /** How many of an engine's requests in one period are unfinished. */
    public record Sample(long unfinished, long requests) {}

    /** Returns whether the new engine leaves clearly more requests unfinished. False if the old engine has too few to compare. */
    public static boolean completesLess(Gates gates, Sample old, Sample fresh) {
        if (old.requests() < MIN_BASELINE) {
            return false;
        }
        double expected = fresh.requests() * ((double) old.unfinished() / old.requests() + gates.slow());
        return isSignificant(fresh.unfinished(), expected, expected * (1 + (double) fresh.requests() / old.requests()));
    }

    /** Only blocks advancing, because a proxy that crashes before it records a submit leaves the same evidence. */
    public static Verdict split(long submittedDirectly) {
        return submittedDirectly == 0
                ? new Verdict(SPLIT, Level.GOOD, "no submit bypassed the proxy")
                : new Verdict(SPLIT, Level.WAIT, "the proxy saw the prepare but not the submit of " + submittedDirectly
                        + " of the recent commits. Remove the engines from the service name or load balancer that clients use");
    }

    private static Verdict failed(Gates gates, Side old, Side fresh) {
        // With few requests in a window, even a total failure is not significant.
        boolean isSignificant = failsMoreOften(gates, old, fresh);
        return at(isSignificant || fresh.failureRate() > Math.max(MOST, old.failureRate() + gates.failed()),
                isSignificant ? Level.BAD_AT_ONCE : Level.WAIT, "failed",
                fresh.failed() + " of " + fresh.requests() + " requests failed on the new engine, compared with "
                        + percent(old.failureRate()) + " on the old one");
    }

    /** Compares each request with the old engine's requests of the same class, so that the mix of modes does not matter. */
    private static Verdict slow(Gates gates, Side old, Side fresh) {
        long compared = 0;
        double slower = 0;
        double variance = 0;
        List<String> baselines = new ArrayList<>();
        for (Map.Entry<String, Side> entry : fresh.byClass().entrySet()) {
            Side before = old.ofClass(entry.getKey());
            long count = entry.getValue().timed();
            if (count > 0 && before.timed() >= Math.clamp(gates.least(), 1, MIN_BASELINE)) {
                long p95 = before.percentile(OLD_P95);
                compared += count;
                slower += count * entry.getValue()
                        .slowerThan(Math.max(Math.round(p95 * SLOW_FACTOR), p95 + SLOW_MARGIN_MILLIS));
                variance += count * OLD_P95 * (1 - OLD_P95) * (1 + (double) count / before.timed());
                baselines.add(p95 + " ms" + entry.getKey().replace(Side.CLASS_PREFIX, " for "));
            }
        }
        if (compared < Math.clamp(gates.least(), 1, MIN_BASELINE)) {
            return new Verdict("slow", Level.GOOD, "too few requests to compare");
        }
        return at(slower > compared * gates.slow() + SLOW_DEVIATIONS * Math.sqrt(variance), Level.BAD, "slow",
                percent(slower / compared)
                        + " of the requests on the new engine clearly exceed the old engine's p95 latency of "
                        + String.join(", ", baselines));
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
