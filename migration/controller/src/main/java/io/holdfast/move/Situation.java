package io.holdfast.move;

import io.holdfast.migration.settings.Settings;
import io.holdfast.migration.settings.Settings.Gates;
import io.holdfast.migration.settings.Step;
import io.holdfast.move.data.Evidence;
import io.holdfast.move.data.Evidence.Copies;
import io.holdfast.move.data.Evidence.Mismatches;
import io.holdfast.move.data.GuardMark;
import io.holdfast.move.data.Instance;
import io.holdfast.move.data.Side;
import io.holdfast.move.gate.GateInputs;
import io.holdfast.move.gate.GateRules;
import io.holdfast.move.gate.Verdict;
import io.holdfast.move.gate.Verdict.Level;
import io.holdfast.router.internal.journal.RulesRow;
import io.holdfast.router.journal.JournalException;
import io.holdfast.router.rules.Rules;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Where a move stands. The command, the page and the guard show the same.
 *
 * @param row          the newest rules
 * @param rules        those that processes follow
 * @param step         that they stand for; null after the way back
 * @param sendsToNew   whether any request goes to the new side
 * @param sinceMillis  since the step began; 0 if nothing says when
 * @param switchMillis from the last change to the last request that older rules have decided; -1 while none has come by the new ones
 * @param verdicts     of the gates; after the way back only of those that need no step
 * @param silentMillis for how long the side that counts gets no requests, if that is unusual; 0 if it is not
 * @param others       the traffic of additional upstreams
 * @param outages      the reason for each unavailable upstream, by name
 */
record Situation(Settings settings, RulesRow row, Rules rules, @Nullable Step step, boolean sendsToNew,
        long sinceMillis, long switchMillis, Side old, Side fresh, long mismatches, List<Instance> instances,
        List<Verdict> verdicts, long silentMillis, GuardMark guard, List<Side> others, Map<String, String> outages) {

    private static final Duration ASK_LIMIT = Duration.ofSeconds(3);
    /** So many times the usual pause between two requests is silence, but no shorter time than this one. */
    private static final int SILENCE = 10;
    private static final long SILENT_MILLIS = 60_000;
    private static final int MIN_FAILURES = 10;
    /** The proxy records outcomes asynchronously. */
    private static final long RECORDING_MILLIS = 3_000;
    private static final HttpClient HTTP = HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(1)).build();

    static Situation of(Context context) {
        Map<String, String> outages = Outages.find(context.engines());
        History.Present present = context.history().read();
        Settings settings = context.stored();
        Evidence evidence = context.evidence();
        RulesRow row = present.newest();
        Step step = present.step();
        long now = evidence.now();
        long since = present.since() == 0 ? now : present.since();
        long window = now - settings.gates().window().toMillis();
        Map<String, Side> sides = evidence.sides(window, now);
        Map<String, Side> ofStep = since > window ? evidence.sides(since, now) : sides;
        List<Instance> instances = evidence.instances(Math.max(row.changedAt(), window));
        String counted = step == null || step.weight() == 0 ? settings.old().name() : settings.fresh().name();
        Mismatches mismatches = evidence.mismatches(settings.fresh().name());
        GateInputs inputs = new GateInputs(step, old(evidence, sides, settings, present.allSince()),
                side(ofStep, settings.fresh().name()),
                step == null ? 0 : sinceStep(evidence, side(ofStep, counted), settings.gates().least(), since),
                mismatches.ofUpstream(), mismatches.all(), evidence.adopted(window),
                step != null && step.kind() == Step.Kind.SHADOW
                        ? evidence.copies(since, settings.gates().contested())
                        : new Copies(0, 0),
                instances, row.revision());
        List<Verdict> verdicts = new ArrayList<>(GateRules.judge(settings.gates(), inputs));
        if (!present.problem().isEmpty()) {
            verdicts.add(new Verdict("rules", Level.WAIT, "rules revision " + row.revision()
                    + " is invalid, so the previous rules remain active: " + present.problem()));
        }
        verdicts.add(engines(settings, outages));
        verdicts.add(GateRules.split(evidence.submittedDirectly(window - RECORDING_MILLIS, now - RECORDING_MILLIS)));
        BacklogGate backlog = new BacklogGate(context, settings.gates());
        settings.targets().stream().filter(target -> !outages.containsKey(target.name()))
                .forEach(target -> verdicts.add(backlog.evaluate(target, step == null ? 0 : now - since)));
        List<Side> others = settings.others().stream().map(other -> side(sides, other.name())).toList();
        // Failures under earlier rules must not undo the change that followed them.
        long changed = row.changedAt() == 0 ? now : row.changedAt();
        Map<String, Side> ofRules = changed > window && !others.isEmpty() ? evidence.sides(changed, now) : sides;
        others.stream().map(Side::name).filter(name -> Step.sendsTo(present.rules(), name))
                .forEach(name -> verdicts
                        .add(GateRules.otherUpstream(settings.gates(), inputs.old(), side(ofRules, name))));
        if (step != null) {
            verdicts.add(GateRules.stalled(settings.gates(), side(ofStep, settings.old().name()),
                    side(ofStep, settings.fresh().name())));
            settings.gates().sql().forEach(sql -> verdicts.add(sql(evidence, sql)));
            settings.gates().ask().forEach(url -> verdicts.add(new Verdict("ask", isFine(url) ? Level.GOOD : Level.BAD,
                    "health check " + url + " must respond with status 200")));
        }
        return new Situation(settings, row, present.rules(), step, present.sendsToNew(), now - since,
                row.changedAt() == 0 ? -1 : evidence.switchMillis(row.revision(), row.changedAt()),
                side(sides, settings.old().name()), side(sides, settings.fresh().name()), inputs.mismatches(),
                instances, List.copyOf(verdicts),
                step == null ? 0 : silence(evidence, sides, counted, settings.gates(), since, now),
                evidence.guard(), others, outages);
    }

    private static Verdict engines(Settings settings, Map<String, String> outages) {
        return outages.isEmpty()
                ? new Verdict("engines", Level.GOOD, "all engines are available")
                : new Verdict("engines", Level.WAIT, String.join("; ", outages.values())
                        + (outages.containsKey(settings.old().name()) ? ". Automatic rollback is suspended" : ""));
    }

    private static Side side(Map<String, Side> sides, String name) {
        return sides.getOrDefault(name, Side.empty(name));
    }

    /** Counts the rows of the whole step only while the last ones are not enough. */
    private static long sinceStep(Evidence evidence, Side side, int least, long since) {
        return side.requests() >= least ? least : evidence.count(side.name(), since, least);
    }

    /** The baseline is the window. From 100 % on it is the window before that step, and its sums once those rows are deleted. */
    private static Side old(Evidence evidence, Map<String, Side> sides, Settings settings, long allSince) {
        String name = settings.old().name();
        if (allSince == 0) {
            return side(sides, name);
        }
        Side before = side(evidence.sides(allSince - settings.gates().window().toMillis(), allSince), name);
        return before.requests() > 0 ? before : evidence.deleted(name);
    }

    private static long silence(Evidence evidence, Map<String, Side> sides, String name, Gates gates, long since,
            long now) {
        if (gates.least() == 0 || side(sides, name).requests() > 0) {
            return 0;
        }
        List<Long> last = evidence.newest(name, Math.max(2, gates.least()), since);
        long silent = now - (last.isEmpty() ? since : last.getFirst());
        long usual = last.size() < 2 ? 0 : (last.getFirst() - last.getLast()) / (last.size() - 1);
        return silent > Math.max(SILENT_MILLIS, SILENCE * usual) ? silent : 0;
    }

    /** A query that fails says nothing about the new side, and must not keep the other gates from being judged. */
    private static Verdict sql(Evidence evidence, String sql) {
        try {
            return new Verdict("sql", evidence.hasRow(sql) ? Level.BAD_AT_ONCE : Level.GOOD,
                    "this query must return no rows: " + sql);
        } catch (JournalException e) {
            return new Verdict("sql", Level.WAIT, "this query failed: " + sql + " (" + e.getMessage() + ")");
        }
    }

    static boolean isFine(String url) {
        try {
            return HTTP.send(HttpRequest.newBuilder(URI.create(url)).timeout(ASK_LIMIT).build(),
                    BodyHandlers.discarding()).statusCode() == 200;
        } catch (IOException | IllegalArgumentException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    /** Returns the traffic of every upstream. */
    List<Side> sides() {
        return Stream.concat(Stream.of(old, fresh), others.stream()).toList();
    }

    /** Returns why the old engine cannot take the traffic back. It may serve queries and still fail writes, as on a full disk. */
    Optional<String> rollbackObstacle() {
        boolean isFailing = old.failed() >= MIN_FAILURES && old.failureRate() > Math.max(0.5, fresh.failureRate());
        return isFailing
                ? Optional.of(old.failed() + " of " + old.requests() + " recent requests failed on " + old.name())
                : Optional.ofNullable(outages.get(old.name()));
    }

    /** Returns whether an additional upstream that receives traffic calls for a rollback. */
    boolean isOtherUpstreamFailing() {
        return verdicts.stream()
                .anyMatch(verdict -> verdict.gate().equals(GateRules.UPSTREAMS) && verdict.level() != Level.GOOD);
    }

    /** The worst that the gates say. */
    Level level() {
        return verdicts.stream().map(Verdict::level).max(Level::compareTo).orElse(Level.GOOD);
    }

    /** What is not good, for people; empty if all is. */
    List<String> troubles() {
        return verdicts.stream().filter(verdict -> verdict.level() != Level.GOOD).map(Verdict::text).toList();
    }

    /** For how long the gates are good already, as far as it counts for this step. */
    long goodMillis() {
        return guard.isAlive() && level() == Level.GOOD ? Math.min(sinceMillis, guard.goodMillis()) : 0;
    }

    /** Why nothing advances to a step now; empty if it may. */
    List<String> obstacles(Step to) {
        Step now = step;
        if (now == null) {
            String outage = outages.get(fresh.name());
            if (outage != null && to.weight() > 0) {
                return List.of(outage);
            }
            // A step without traffic still restores the canary rules.
            return verdicts.stream()
                    .filter(verdict -> verdict.level() == Level.BAD_AT_ONCE
                            && (to.weight() > 0 || verdict.gate().equals(GateRules.MISMATCHES))
                            || to.weight() > 0 && verdict.reportsIncompleteWork())
                    .map(Verdict::text)
                    .toList();
        }
        if (to.equals(now)) {
            return List.of();
        }
        if (!troubles().isEmpty()) {
            return troubles();
        }
        if (silentMillis > 0) {
            return List.of(
                    "no request has reached " + (now.weight() == 0 ? settings.old().name() : settings.fresh().name())
                            + " for " + Text.time(silentMillis) + ", so the gates cannot be evaluated");
        }
        long hold = settings.holdAt(now).toMillis();
        if (hold > 0 && !guard.isAlive()) {
            return List.of("no controller is running to verify that the gates pass for " + Text.time(hold)
                    + ". Start one: holdfast migrate guard");
        }
        return goodMillis() >= hold
                ? List.of()
                : List.of(
                        "the gates have passed for " + Text.time(goodMillis()) + " of the required " + Text.time(hold)
                                + (guard.said().isEmpty() ? "" : "; the controller reports: " + guard.said()));
    }
}
