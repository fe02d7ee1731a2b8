package io.holdfast.move;

import io.holdfast.move.data.OpenRow;
import io.holdfast.move.data.Side;
import io.holdfast.move.settings.Step;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** A situation for people and for programs. */
final class StatusText {

    private static final String ROW = "  %-14s %12s %9s %9s %9s %17s %11s";
    private static final int EXAMPLES = 3;

    private StatusText() {
    }

    /** @param problems rows that wait for a person */
    static List<String> lines(Situation now, List<OpenRow> problems) {
        List<String> lines = new ArrayList<>();
        Step step = now.step();
        lines.add(now.settings().service() + "   " + (step == null ? "everything on the old side" : step) + "   "
                + now.settings().old().name() + " -> " + now.settings().fresh().name()
                + (now.row().revision() == 0
                        ? "   no rules yet"
                        : (now.sinceMillis() == 0 ? "" : "   since " + Text.time(now.sinceMillis())) + "   revision "
                                + now.row().revision() + " by " + by(now) + (now.switchMillis() < 0
                                        ? ""
                                        : ", last switch " + now.switchMillis() + " ms")));
        lines.add(String.format(Locale.ROOT, ROW, "", "requests/min", "failed", "p50", "p95", "undecided > 10 s",
                "not taken"));
        double minutes = now.settings().gates().window().toMillis() / 60_000.0;
        for (Side side : List.of(now.old(), now.fresh())) {
            lines.add(String.format(Locale.ROOT, ROW, side.name(), Text.count(Math.round(side.requests() / minutes)),
                    Text.percent(side.failureRate()), side.percentile(0.5) + " ms", side.percentile(0.95) + " ms",
                    side.undecided(), side.left()));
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
                    + "   then: holdfast move settle " + Text.word(row.gid()) + " --reason TEXT"));
        });
        if (!now.guard().isAlive()) {
            lines.add("  ! no guard runs: nothing goes back by itself. Start one: holdfast move guard");
        }
        lines.add(next(now));
        return lines;
    }

    /** A statement may name no one. */
    private static String by(Situation now) {
        return now.row().changedBy().equals("null") ? "a statement" : now.row().changedBy();
    }

    private static String next(Situation now) {
        Step next = now.settings().after(now.step());
        if (next == null) {
            return now.step() != null && now.step().kind() == Step.Kind.DRAIN
                    ? "next: holdfast move finish --key FILE"
                    : "next: holdfast move advance drain";
        }
        List<String> obstacles = now.obstacles(next);
        return "next: holdfast move advance (" + next + ")"
                + (obstacles.isEmpty() ? "" : ", once this is over: " + obstacles.getFirst());
    }

    static Map<String, Object> json(Situation now, List<OpenRow> problems) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("service", now.settings().service());
        json.put("step", now.step() == null ? "back" : now.step().toString());
        json.put("revision", now.row().revision());
        json.put("changedBy", by(now));
        json.put("reason", now.row().reason());
        json.put("sinceMillis", now.sinceMillis());
        json.put("switchMillis", now.switchMillis());
        json.put("old", side(now.old()));
        json.put("new", side(now.fresh()));
        json.put("mismatches", now.mismatches());
        json.put("guard", now.guard().isAlive());
        json.put("goodMillis", now.goodMillis());
        json.put("gates", now.verdicts().stream().map(verdict -> Map.of("gate", verdict.gate(), "level",
                verdict.level().name().toLowerCase(Locale.ROOT), "text", verdict.text())).toList());
        Step next = now.settings().after(now.step());
        json.put("obstacles", next == null ? List.of() : now.obstacles(next));
        json.put("instances", now.instances().stream()
                .map(one -> Map.of("name", one.name(), "revision", one.rules(), "requests", one.requests())).toList());
        json.put("problems", problems.stream().map(row -> Map.of("gid", row.gid(), "problem",
                String.valueOf(row.problem()))).toList());
        return json;
    }

    private static Map<String, Object> side(Side side) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("name", side.name());
        json.put("requests", side.requests());
        json.put("failed", side.failed());
        json.put("undecided", side.undecided());
        json.put("notTaken", side.left());
        json.put("p50Millis", side.percentile(0.5));
        json.put("p95Millis", side.percentile(0.95));
        return json;
    }
}
