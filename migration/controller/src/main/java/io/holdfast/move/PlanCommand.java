package io.holdfast.move;

import io.holdfast.move.dtm.DtmDetails;
import io.holdfast.move.settings.Step;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.engine.Finding;
import io.holdfast.router.journal.JournalException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;

/** Says what is missing for a move. */
@Command(name = "plan", description = "Says what is missing, what cannot move, and how long the steps take. Changes nothing.", mixinStandardHelpOptions = true)
final class PlanCommand implements Callable<Integer> {

    private static final int SAMPLE = 100;
    private static final Set<String> MOVES = Set.of("saga", "tcc");
    private static final double MINUTES_A_DAY = 24 * 60;

    record Plan(List<String> missing, List<String> lines) {}

    @Mixin
    private final MoveOptions options = new MoveOptions();

    private final List<String> lines = new ArrayList<>();
    private final List<String> missing = new ArrayList<>();

    @Override
    public Integer call() {
        try (Context context = options.openWithoutTables()) {
            tables(context);
            old(context);
            fresh(context);
            if (missing.isEmpty()) {
                lines.add("Nothing is missing. Then: holdfast move advance");
            }
            options.print(lines, new Plan(missing, lines));
            return missing.isEmpty() ? ExitCode.OK : MoveCommand.FOUND;
        }
    }

    private void miss(String what) {
        missing.add(what);
        lines.add("missing: " + what);
    }

    private void tables(Context context) {
        String journal = context.settings().shownJournal();
        List<String> sql = new Tables(context).missing();
        if (!sql.isEmpty()) {
            miss("the tables of the journal. Run in " + journal + ":");
            lines.addAll(sql);
            return;
        }
        lines.add("ok: the journal is in " + journal);
        for (String query : context.settings().gates().sql()) {
            try {
                if (context.evidence().hasRow(query)) {
                    lines.add("note: this query of gates.sql returns a row already: " + query);
                }
            } catch (JournalException e) {
                miss("a query of gates.sql that works: " + query + " (" + e.getMessage() + ")");
            }
        }
        speed(context);
    }

    /** Steps that take longer than a day at the present traffic. */
    private void speed(Context context) {
        long window = context.settings().gates().window().toMillis();
        long requests = context.evidence().count(context.settings().old().name(), context.evidence().now() - window,
                Integer.MAX_VALUE);
        if (requests == 0) {
            lines.add("note: no request came within " + Text.time(window)
                    + " through the library, so the time of the steps is unknown");
            return;
        }
        double aMinute = requests * 60_000.0 / window;
        for (Step step : context.settings().steps()) {
            double minutes = context.settings().gates().least() * 10_000.0 / (aMinute * Math.max(1, step.weight()));
            if (step.weight() > 0 && minutes > MINUTES_A_DAY) {
                lines.add("note: step " + step + " takes " + Math.round(minutes / MINUTES_A_DAY)
                        + " days until it has " + context.settings().gates().least()
                        + " requests. Set gates.least lower, or leave the step out");
            }
        }
    }

    private void old(Context context) {
        Map<String, Integer> flows = new TreeMap<>();
        try {
            for (Finding finding : context.old().newest("", SAMPLE).findings()) {
                DtmDetails found = context.oldTransactions().query(finding.gid());
                String type = found.transaction().transType();
                flows.merge(type + " " + String.join(" ", found.paths()), 1, Integer::sum);
            }
        } catch (EngineException e) {
            miss("the old engine: " + e.getMessage());
            return;
        }
        lines.add("ok: the old engine answers at " + context.settings().old().engine() + ". Its last transactions:");
        new LinkedHashMap<>(flows).forEach((flow, count) -> {
            boolean moves = MOVES.contains(flow.substring(0, flow.indexOf(' ')));
            lines.add("    " + count + " x " + flow + (moves ? "" : "   <- cannot move: end these callers first"));
        });
        if (context.settings().old().flows().isEmpty()) {
            lines.add("note: old.flows is empty, so callers that bypass the library are not found."
                    + " Name the paths of your first steps there");
        }
        context.settings().old().flows().stream().filter(flow -> !flow.startsWith("/")).forEach(flow -> lines
                .add("note: old.flows has " + flow
                        + ", which no step matches; allowed: a path, for example /order/create"));
    }

    private void fresh(Context context) {
        try {
            context.fresh().newest("", 1);
            lines.add("ok: Holdfast answers at " + context.settings().fresh().engine());
        } catch (EngineException e) {
            miss("Holdfast: " + e.getMessage());
        }
    }
}
