package io.holdfast.bench.child;

import io.holdfast.bench.process.ParentLink;
import io.holdfast.engine.EngineOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * Fills a data directory with unfinished transactions in a snapshot, and then with short transactions in the log after it. Then it waits to
 * be killed, so that the next start has to recover.
 */
final class RestartData {

    /** Progress lines. */
    private static final int STEPS = 10;

    private RestartData() {
    }

    /** @param arguments directory, transactions, bytes of the tail */
    static void run(ParentLink parent, List<String> arguments) throws Exception {
        int transactions = Integer.parseInt(arguments.get(1));
        long tailBytes = Long.parseLong(arguments.get(2));
        EngineOptions options = EngineNode.optionsFor(transactions);
        EngineNode node = new EngineNode(Path.of(arguments.getFirst()), options);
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
