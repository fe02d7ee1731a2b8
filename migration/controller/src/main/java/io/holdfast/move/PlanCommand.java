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
@Command(name = "plan", description = "Checks the prerequisites, samples the old engine's transactions and warns about slow steps. Read-only.", mixinStandardHelpOptions = true)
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
                lines.add("All checks passed. Next: holdfast migrate advance");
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
            miss("journal tables. Run these statements in " + journal + ":");
            lines.addAll(sql);
            return;
        }
        lines.add("ok: the journal is in " + journal);
        for (String query : context.settings().gates().sql()) {
            try {
                if (context.evidence().hasRow(query)) {
                    lines.add(
                            "note: this gates.sql query already returns a row and would trigger a rollback: " + query);
                }
            } catch (JournalException e) {
                miss("a valid query in gates.sql: " + query + " (" + e.getMessage() + ")");
            }
        }
        context.etcd().status().ifPresent(etcd -> {
            if (etcd.needsAttention()) {
                miss("usable rules in etcd (" + etcd.text() + ")");
            } else {
                lines.add("ok: " + etcd.text());
            }
        });
        speed(context);
    }

    /** Steps that take longer than a day at the present traffic. */
    private void speed(Context context) {
        long window = context.settings().gates().window().toMillis();
        long requests = context.evidence().count(context.settings().old().name(), context.evidence().now() - window,
                Integer.MAX_VALUE);
        if (requests == 0) {
            lines.add("note: the router received no requests in the last " + Text.time(window)
                    + ", so step durations cannot be estimated");
            return;
        }
        double aMinute = requests * 60_000.0 / window;
        for (Step step : context.settings().steps()) {
            double minutes = context.settings().gates().least() * 10_000.0 / (aMinute * Math.max(1, step.weight()));
            if (step.weight() > 0 && minutes > MINUTES_A_DAY) {
                lines.add("note: step " + step + " needs about " + Math.round(minutes / MINUTES_A_DAY)
                        + " days to collect " + context.settings().gates().least()
                        + " requests. Lower gates.least or remove the step");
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
            miss("access to the old engine: " + e.getMessage());
            return;
        }
        lines.add("ok: the old engine is reachable at " + context.settings().old().engine() + ". Recent transactions:");
        new LinkedHashMap<>(flows).forEach((flow, count) -> {
            boolean moves = MOVES.contains(flow.substring(0, flow.indexOf(' ')));
            lines.add("    " + count + " x " + flow
                    + (moves ? "" : "   <- cannot be migrated gradually: switch these callers separately"));
        });
        if (context.settings().old().flows().isEmpty()) {
            lines.add("note: old.flows is empty, so callers that bypass the router are not "
                    + "detected. List the URL path of the first step of each flow");
        }
        context.settings().old().flows().stream().filter(flow -> !flow.startsWith("/")).forEach(flow -> lines
                .add("note: old.flows entry " + flow
                        + " cannot match any step; allowed: a URL path, for example /order/create"));
    }

    private void fresh(Context context) {
        try {
            context.fresh().newest("", 1);
            lines.add("ok: Holdfast is reachable at " + context.settings().fresh().engine());
        } catch (EngineException e) {
            miss("access to Holdfast: " + e.getMessage());
        }
    }
}
