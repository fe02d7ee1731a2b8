package io.holdfast.move;

import io.holdfast.migration.settings.Step;
import io.holdfast.move.data.OpenRow;
import io.holdfast.move.data.Side;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Formats the status of a migration for the terminal and the status page. */
final class StatusText {

    private static final String ROW = "  %-14s %12s %9s %9s %9s %17s %11s";
    private static final int EXAMPLES = 3;

    private StatusText() {
    }

    /** @param problems rows that wait for a person */
    static List<String> lines(Situation now, List<OpenRow> problems, boolean isFinished) {
        List<String> lines = new ArrayList<>();
        Step step = now.step();
        lines.add(now.settings().service() + "   " + (step == null ? withoutStep(now) : step) + "   "
                + now.settings().old().name() + " -> " + now.settings().fresh().name()
                + (now.row().revision() == 0
                        ? "   no rules yet"
                        : (now.sinceMillis() == 0 ? "" : "   for " + Text.time(now.sinceMillis())) + "   revision "
                                + now.row().revision() + " by " + by(now) + (now.switchMillis() < 0
                                        ? ""
                                        : ", last switch " + now.switchMillis() + " ms")));
        lines.add(String.format(Locale.ROOT, ROW, "", "requests/min", "failed", "p50", "p95", "undecided > 10 s",
                "failed over"));
        double minutes = now.settings().gates().window().toMillis() / 60_000.0;
        for (Side side : now.sides()) {
            lines.add(String.format(Locale.ROOT, ROW, side.name(), Text.count(Math.round(side.requests() / minutes)),
                    Text.percent(side.failureRate()), side.percentile(0.5) + " ms", side.percentile(0.95) + " ms",
                    side.undecided(), side.left()));
        }
        if (step == null && now.row().revision() > 0 && !List.of("", "null").contains(now.row().reason())) {
            lines.add("  reason: " + now.row().reason());
        }
        for (String trouble : now.troubles()) {
            lines.add("  ! " + trouble);
        }
        Map<String, List<OpenRow>> causes = new LinkedHashMap<>();
        problems.forEach(
                row -> causes.computeIfAbsent(String.valueOf(row.problem()), cause -> new ArrayList<>()).add(row));
        causes.forEach((cause, rows) -> {
            lines.add("  ! " + rows.size() + " x " + cause);
            rows.stream().limit(EXAMPLES).forEach(row -> lines.add("      " + row.gid()
                    + "   after review: holdfast migrate settle " + Text.word(row.gid()) + " --reason TEXT"));
        });
        if (!now.guard().isAlive()) {
            lines.add("  ! no controller is running, so there is no automatic rollback. Start one:"
                    + " holdfast migrate guard");
        }
        lines.add(isFinished
                ? "The migration is finished, and only the topic subscriptions of " + now.settings().fresh().name()
                        + " apply. Point all clients at it, then remove the proxy or router and the old engine."
                : next(now));
        return lines;
    }

    private static String withoutStep(Situation now) {
        return now.others().stream().anyMatch(other -> Step.sendsTo(now.rules(), other.name()))
                ? "no traffic on the new engine"
                : "all traffic on the old engine";
    }

    /** A statement may name no one. */
    static String by(Situation now) {
        return now.row().changedBy().equals("null") ? "a statement" : now.row().changedBy();
    }

    private static String next(Situation now) {
        Step next = now.settings().after(now.step());
        if (next == null) {
            return now.step() != null && now.step().kind() == Step.Kind.DRAIN
                    ? "next: holdfast migrate finish --key FILE"
                            + now.troubles().stream().findFirst().map(trouble -> "; first check: " + trouble).orElse("")
                    : "next: holdfast migrate advance drain";
        }
        List<String> obstacles = now.obstacles(next);
        return "next: holdfast migrate advance (" + next + ")"
                + (obstacles.isEmpty() ? "" : "; blocked: " + obstacles.getFirst());
    }
}
