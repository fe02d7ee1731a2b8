package io.holdfast.bench;

import io.holdfast.bench.child.ChildMain;
import io.holdfast.bench.child.CommandRounds;
import io.holdfast.bench.child.Shapes;
import io.holdfast.bench.measure.BenchResult;
import io.holdfast.bench.measure.Conditions;
import io.holdfast.bench.measure.Rounds;
import io.holdfast.bench.process.ChildJvm;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/**
 * Durable commands through engine and log: whole TCC transactions of two branches without calls, begun together with their branches and
 * then confirmed, so each has two durable waits. Snapshots, archive and ids of the engine work as in production during the measurement.
 * Baseline: a minimal group-commit log with records of the same mean size, by the same callers. Both have their own JVM and alternate.
 */
final class CommandsBench implements Benchmark {

    private static final int CALLERS = 256;

    @Override
    public List<BenchResult> run(Run run) throws Exception {
        Conditions conditions = run.conditions();
        String directory = run.newData("commands");
        try (ChildJvm bare = run.child(ChildMain.Task.BARE_LOG, directory);
                ChildJvm engine = run.child(ChildMain.Task.ENGINE, directory)) {
            CommandRounds.awaitReady(bare);
            CommandRounds.awaitReady(engine);
            LongAdder snapshots = new LongAdder();
            Rounds rounds = Rounds.take(run.plan(CALLERS),
                    plan -> CommandRounds.request(bare, plan).measured(), plan -> {
                        CommandRounds.Result result = CommandRounds.request(engine, plan);
                        snapshots.add(result.snapshots());
                        return result.measured();
                    }, run.progress());
            return List.of(BenchResult.ofRounds("commands",
                    "durable records of " + Shapes.meanCommandBytes() + " B in a minimal group-commit log, " + CALLERS
                            + " callers",
                    "durable commands, two for each two-branch TCC without calls, " + CALLERS + " callers",
                    rounds, conditions.ended()).with("cuts", snapshots.sum()));
        }
    }
}
