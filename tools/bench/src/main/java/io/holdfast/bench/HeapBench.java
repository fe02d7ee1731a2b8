package io.holdfast.bench;

import io.holdfast.bench.child.ChildMain;
import io.holdfast.bench.child.LiveSet;
import io.holdfast.bench.child.Shapes;
import io.holdfast.bench.measure.BenchResult;
import io.holdfast.bench.measure.Conditions;
import io.holdfast.bench.measure.Figure;
import io.holdfast.bench.process.ChildJvm;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * Heap per unfinished two-branch TCC with URLs (equal in all transactions, as usual for participants) and 200 bytes of payload per branch.
 * A snapshot has stored the payloads. The figure is the live set after a full collection with N transactions, minus that with N/2. Baseline:
 * the size of the begin command in the log, including payloads.
 */
final class HeapBench implements Benchmark {

    private static final Duration LIMIT = Duration.ofMinutes(15);

    @Override
    public List<BenchResult> run(Run run) throws Exception {
        Conditions conditions = run.conditions();
        int transactions = run.transactions();
        try (ChildJvm child = run.child(ChildMain.Task.HEAP, run.newData("heap"), transactions)) {
            LiveSet.Result result = child.await(LIMIT, LiveSet.Result.class);
            double bytes = (result.allBytes() - result.halfBytes()) / (double) (transactions - transactions / 2);
            return List.of(BenchResult.ofFigures("heap",
                    new Figure(Shapes.realBytes(), "B", "size of the begin command in the log"),
                    new Figure(bytes, "B", String.format(Locale.ROOT,
                            "heap per unfinished transaction: live set with %,d minus that with %,d", transactions,
                            transactions / 2)),
                    conditions.ended())
                    .with("transactions", transactions).with("live_set_bytes", result.allBytes()));
        }
    }
}
