package io.holdfast.move;

import io.holdfast.migration.MigrationException;
import io.holdfast.migration.MigrationOptions;
import io.holdfast.migration.settings.Settings;
import io.holdfast.migration.settings.UpstreamSettings;
import io.holdfast.migration.topics.Topics;
import io.holdfast.move.takeover.Takeover;
import io.holdfast.move.takeover.Takeover.Open;
import io.holdfast.move.takeover.Takeover.Result;
import io.holdfast.move.takeover.TakeoverCopies;
import io.holdfast.move.takeover.TakeoverJournal;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.internal.dtm.DtmClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Lists or transfers the transactions that dtm does not finish. */
@Command(name = "takeover", description = "Lists dtm's unfinished transactions, on SQL stores after a retry. With --do, transfers them to Holdfast.", mixinStandardHelpOptions = true)
final class TakeoverCommand implements Callable<Integer> {

    private static final long WOKEN_MILLIS = 5_000;
    private static final int PROGRESS_EVERY = 16;
    private static final String NONE = "dtm has no unfinished transactions.";

    record Listing(List<Entry> unfinished) {}

    record Entry(String gid, boolean movable, String text) {}

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    @Mixin
    private final MigrationOptions options = new MigrationOptions();

    @Option(names = "--do", description = "Transfers the transactions. If interrupted, run it again to resume.")
    private boolean isDone;

    @Option(names = "--from", paramLabel = "NAME", description = "The source upstream. Default: the old engine.")
    private @Nullable String from;

    @Option(names = "--callers-moved", description = "Confirms that no caller uses dtm directly. Required for transactions that bypassed the proxy or router and can still commit.")
    private boolean callersMoved;

    @Option(names = "--request-timeout", paramLabel = "TIME", description = "The RequestTimeout in dtm's configuration, such as 3s. Required for running Sagas with a deadline, a retry limit or ordered concurrent steps.")
    private @Nullable String requestTimeout;

    @Option(names = "--stopped", paramLabel = "GID", description = "Confirms that dtm did not finish this transaction after an interrupted takeover. Repeatable. The command asks for it where it is required.")
    private List<String> stopped = new ArrayList<>();

    @Override
    public Integer call() throws EngineException, InterruptedException {
        Takeover.Confirmed confirmed = new Takeover.Confirmed(callersMoved, requestTimeout(), Set.copyOf(stopped));
        try (Context context = options.open(Context::new)) {
            UpstreamSettings source = source(context.settings());
            UpstreamSettings target = context.settings().fresh();
            if (source.isReading()) {
                throw new MigrationException(
                        "takeover requires dtm, but the old engine is read-only (old.reading). Let "
                                + source.name() + " finish its own transactions");
            }
            DtmClient dtm = context.transactions(source);
            DtmClient holdfast = context.transactions(target);
            Takeover takeover = new Takeover(dtm, source.flows(), holdfast,
                    new TakeoverJournal(context.evidence(), context.records(), source.name(), target.name()),
                    new TakeoverCopies(context.database()), confirmed);
            boolean isComplete = isDone ? transfer(takeover, Subscriptions.copyFrom(context, source)) : list(takeover);
            return isComplete ? ExitCode.OK : MoveCommand.FOUND;
        }
    }

    private @Nullable Duration requestTimeout() {
        if (requestTimeout == null) {
            return null;
        }
        Duration timeout = Duration.ofMillis(options.millis("--request-timeout", requestTimeout));
        if (timeout.toSeconds() < 1) {
            throw options
                    .usage("--request-timeout " + requestTimeout + " is too short; allowed: 1s or more, with a unit");
        }
        return timeout;
    }

    private UpstreamSettings source(Settings settings) {
        List<UpstreamSettings> sources = settings.all().stream().filter(one -> !one.equals(settings.fresh())).toList();
        return sources.stream().filter(one -> from == null || one.name().equals(from)).findFirst().orElseThrow(
                () -> new MigrationException("--from " + from + " is not a source upstream; allowed: "
                        + sources.stream().map(UpstreamSettings::name).collect(Collectors.joining(", "))));
    }

    private boolean list(Takeover takeover) throws EngineException, InterruptedException {
        List<Open> open = takeover.list();
        if (!open.isEmpty()) {
            takeover.wake(open);
            Thread.sleep(WOKEN_MILLIS);
            open = takeover.list();
        }
        List<String> lines = new ArrayList<>();
        open.forEach(one -> lines.add(one.gid() + "   " + one.text()));
        lines.add(open.isEmpty()
                ? NONE
                : "dtm has not finished " + Text.transactions(open.size())
                        + ". Fix the participants, or transfer the transactions: holdfast migrate takeover --do");
        options.print(lines,
                new Listing(open.stream().map(one -> new Entry(one.gid(), one.isMovable(), one.text())).toList()));
        return open.isEmpty();
    }

    private boolean transfer(Takeover takeover, Topics.Copied copied) throws EngineException, InterruptedException {
        options.printText(copied.problems());
        options.printText(copied.changes());
        Map<String, String> document = new LinkedHashMap<>();
        if (!copied.problems().isEmpty()) {
            document.put("topic://", String.join("; ", copied.problems()));
        }
        Map<String, Result> results = takeover.takeAll((gid, result) -> {
            document.put(gid, result.text());
            options.printText(
                    List.of(gid + "   " + (result.kind() == Result.Kind.SKIPPED ? "skipped: " : "") + result.text()));
            if (options.isJson() && document.size() % PROGRESS_EVERY == 0) {
                spec.commandLine().getErr().println("holdfast: examined " + document.size() + " transactions so far");
            }
        });
        long done = results.values().stream().filter(result -> result.kind() == Result.Kind.DONE).count();
        long skipped = results.values().stream().filter(result -> result.kind() == Result.Kind.SKIPPED).count();
        long incomplete = results.size() - done - skipped;
        String summary = results.isEmpty()
                ? NONE
                : done + " processed, " + skipped + " left on dtm"
                        + (incomplete == 0 ? "" : ", " + incomplete + " incomplete");
        options.print(List.of(summary), document);
        return done == results.size() && copied.problems().isEmpty();
    }
}
