package io.holdfast.move;

import io.holdfast.move.takeover.Takeover;
import io.holdfast.move.takeover.Takeover.Open;
import io.holdfast.router.engine.EngineException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Lists or moves what dtm does not finish. */
@Command(name = "takeover", description = "Triggers a retry of dtm's unfinished transactions and lists those that remain. With --do, transfers them to Holdfast.", mixinStandardHelpOptions = true)
final class TakeoverCommand implements Callable<Integer> {

    private static final long WOKEN_MILLIS = 5_000;

    record Listing(List<Entry> unfinished) {}

    record Entry(String gid, boolean movable, String text) {}

    @Mixin
    private final MoveOptions options = new MoveOptions();

    @Option(names = "--do", description = "Transfers the transactions. If interrupted, run it again to resume.")
    private boolean isDone;

    @Override
    public Integer call() throws EngineException, InterruptedException {
        try (Context context = options.open()) {
            if (context.settings().old().isReading()) {
                throw new MoveException("takeover requires dtm, but the old engine is read-only (old.reading). Let "
                        + context.settings().old().name() + " finish its own transactions");
            }
            Takeover takeover = new Takeover(context.oldTransactions(), context.freshTransactions(),
                    context.evidence(), context.records(), context.settings().old().name(),
                    context.settings().fresh().name());
            List<Open> open = takeover.list();
            if (!isDone) {
                if (!open.isEmpty()) {
                    takeover.wake(open);
                    Thread.sleep(WOKEN_MILLIS);
                    open = takeover.list();
                }
                List<String> lines = new ArrayList<>();
                open.forEach(one -> lines.add(one.gid() + "   " + one.text()));
                lines.add(open.isEmpty()
                        ? "dtm has no unfinished transactions."
                        : open.size()
                                + " transactions are unfinished. Fix the participants, or transfer the "
                                + "transactions: holdfast migrate takeover --do");
                options.print(lines, new Listing(
                        open.stream().map(one -> new Entry(one.gid(), one.isMovable(), one.text())).toList()));
                return open.isEmpty() ? ExitCode.OK : MoveCommand.FOUND;
            }
            Map<String, String> ended = takeover.take(open);
            List<String> lines = new ArrayList<>();
            ended.forEach((gid, how) -> lines.add(gid + "   " + how));
            List<Open> left = open.stream().filter(one -> !one.isMovable()).toList();
            left.forEach(one -> {
                ended.put(one.gid(), one.text());
                lines.add(one.gid() + "   skipped: " + one.text());
            });
            lines.add(ended.isEmpty()
                    ? "dtm has no unfinished transactions."
                    : ended.size() - left.size() + " processed, " + left.size() + " left on dtm");
            options.print(lines, ended);
            return ended.values().stream().allMatch(how -> how.equals("moved") || how.equals("ended by dtm"))
                    ? ExitCode.OK
                    : MoveCommand.FOUND;
        }
    }
}
