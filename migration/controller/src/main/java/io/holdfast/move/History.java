package io.holdfast.move;

import io.holdfast.migration.settings.Step;
import io.holdfast.router.internal.journal.RulesRow;
import io.holdfast.router.rules.Rules;
import io.holdfast.router.rules.RulesException;
import io.holdfast.router.rules.Share;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The documents of rules and the steps that they stand for. A document never changes, so each is read once: it may name 100,000 merchants.
 * Thread-safe.
 */
final class History {

    private static final int MOST = 200;
    private static final Known EMPTY = new Known(Rules.NONE, "", null, false, false);

    private final Context context;
    private final Map<Line, Known> known = new ConcurrentHashMap<>();

    /** @param changedAt 0 if it was entered by a statement without a time */
    private record Line(long revision, long changedAt) {}

    /**
     * What a document says.
     *
     * @param rules   only of the newest one; they can be large
     * @param problem why no process follows it; empty if they do
     */
    private record Known(@Nullable Rules rules, String problem, @Nullable Step step, boolean hasRules,
            boolean sendsToNew) {

        Known small() {
            return new Known(null, problem, step, hasRules, sendsToNew);
        }
    }

    /**
     * The present rules.
     *
     * @param newest     the last document
     * @param problem    why no process follows it, so that the rules are those of an earlier one; empty if they do
     * @param step       that the rules stand for; null after the way back
     * @param sendsToNew whether any request goes to the new side
     * @param since      when the step began; 0 if nothing says so
     * @param allSince   since when the new side has everything; 0 if it has not
     */
    record Present(RulesRow newest, Rules rules, String problem, @Nullable Step step, boolean sendsToNew, long since,
            long allSince) {}

    History(Context context) {
        this.context = context;
    }

    Present read() {
        RulesRow newest = context.rules().latest();
        List<Line> lines = lines().stream().filter(line -> line.revision() <= newest.revision()).toList();
        Known latest = newest.revision() == 0 ? EMPTY : parse(newest.document());
        if (!lines.isEmpty()) {
            known.put(lines.getFirst(), latest.small());
        }
        known.keySet().retainAll(new HashSet<>(lines));
        Known followed = latest.problem().isEmpty() ? latest : followed(lines);
        return new Present(newest, rules(followed), latest.problem(), followed.step(), followed.sendsToNew(),
                since(lines, one -> Objects.equals(one.step(), followed.step())),
                since(lines, one -> one.step() != null && one.step().weight() == Share.ALL));
    }

    private static Rules rules(Known followed) {
        Rules rules = followed.rules();
        return rules == null ? Rules.NONE : rules;
    }

    private List<Line> lines() {
        return context.evidence().sql().rows("select revision, coalesce(changed_at_millis, 0) from holdfast_rules"
                + " where service = ? order by revision desc limit " + MOST,
                row -> new Line(row.getLong(1), row.getLong(2)), context.settings().service());
    }

    private Known followed(List<Line> lines) {
        return lines.stream().filter(line -> known(line).problem().isEmpty()).findFirst()
                .map(line -> parse(context.rules().document(line.revision()))).orElse(EMPTY);
    }

    /** The time of the first of the latest documents that are such; 0 if the newest is not, or has no time. */
    private long since(List<Line> lines, Predicate<Known> isSuch) {
        long since = 0;
        for (Line line : lines) {
            Known one = known(line);
            if (one.problem().isEmpty() && !isSuch.test(one)) {
                break;
            }
            if (one.problem().isEmpty() && line.changedAt() > 0) {
                since = line.changedAt();
            }
        }
        return since;
    }

    /** The last rules that were not empty: those for merchants and domains outlast a way back. */
    Rules beforeTheWayBack() {
        return lines().stream().filter(line -> known(line).hasRules()).findFirst()
                .map(line -> rules(parse(context.rules().document(line.revision())))).orElse(Rules.NONE);
    }

    /** Returns the step that a revision stands for; null if it sends everything to the old side, or is invalid. */
    @Nullable
    Step stepAt(long revision) {
        return parse(context.rules().document(revision)).step();
    }

    /** Returns whether any recent revision was the drain step. */
    boolean hasDrained() {
        return lines().stream().map(line -> known(line).step())
                .anyMatch(step -> step != null && step.kind() == Step.Kind.DRAIN);
    }

    private Known known(Line line) {
        return known.computeIfAbsent(line, one -> parse(context.rules().document(one.revision())).small());
    }

    private Known parse(String document) {
        String fresh = context.settings().fresh().name();
        try {
            Rules rules = Rules.parse(document);
            Set<String> unknown = new HashSet<>(rules.upstreams());
            unknown.removeAll(context.settings().upstreams());
            return unknown.isEmpty()
                    ? new Known(rules, "", Step.of(rules, fresh), !rules.rules().isEmpty() || rules.fallback() != null,
                            Step.sendsTo(rules, fresh))
                    : new Known(null, "unknown upstream " + String.join(", ", unknown) + "; allowed: "
                            + String.join(", ", context.settings().upstreams()), null, false, false);
        } catch (RulesException e) {
            return new Known(null, String.valueOf(e.getMessage()), null, false, false);
        }
    }
}
