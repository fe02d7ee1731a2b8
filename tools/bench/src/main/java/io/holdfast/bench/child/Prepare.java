package io.holdfast.bench.child;

import io.holdfast.bench.process.ParentLink;
import io.holdfast.core.Limits;
import io.holdfast.engine.EngineOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;

/**
 * Fills a data directory with unfinished transactions in a snapshot, and then with short transactions in the log after it. Then it waits to
 * be killed, so that the next start has to recover.
 */
final class Prepare {

    /** Progress lines. */
    private static final int STEPS = 10;
    /** Spare capacity for filling the directory and for the measurement. */
    private static final int ROOM = 100_000;

    private Prepare() {
    }

    /** @param arguments directory, transactions, bytes of the tail */
    static void run(ParentLink parent, List<String> arguments) throws Exception {
        int transactions = Integer.parseInt(arguments.get(1));
        long tailBytes = Long.parseLong(arguments.get(2));
        Limits limits = Limits.DEFAULT;
        EngineOptions options = EngineOptions.DEFAULT.withLimits(new Limits(transactions + ROOM, limits.maxLiveBytes(),
                limits.maxBranches(), limits.maxFinished()));
        EngineNode node = new EngineNode(Path.of(arguments.getFirst()), options, UnaryOperator.identity());
        for (int step = 0; step < STEPS; step++) {
            int from = (int) ((long) transactions * step / STEPS);
            int below = (int) ((long) transactions * (step + 1) / STEPS);
            node.forAll(from, below, i -> node.submit(Shapes.real(node.newGid())));
            parent.say(String.format(Locale.ROOT, "%,d unfinished transactions written", below));
        }
        Snapshots.takeAll(node, options.snapshots().snapshotBytes());
        int tail = (int) (tailBytes / (2L * Shapes.meanCommandBytes()));
        node.forAll(0, tail, i -> {
            String gid = node.newGid();
            node.submit(Shapes.empty(gid));
            node.submit(Shapes.confirm(gid));
        });
        parent.say(String.format(Locale.ROOT, "%,d finished transactions written after the last snapshot", tail));
        parent.answer(tail);
    }
}
