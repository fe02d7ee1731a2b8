package io.holdfast.bench;

import io.holdfast.bench.child.ChildMain;
import io.holdfast.bench.child.CommandRounds;
import io.holdfast.bench.child.Shapes;
import io.holdfast.bench.measure.BenchResult;
import io.holdfast.bench.measure.Callers;
import io.holdfast.bench.measure.Conditions;
import io.holdfast.bench.measure.Measured;
import io.holdfast.bench.measure.Rounds;
import io.holdfast.bench.process.ChildJvm;
import java.io.IOException;
import java.util.List;

/**
 * The measurement of {@link CommandsBench} on a group of three nodes. Baseline: three plain Ratis peers with records of the same mean size, by
 * the same callers, also batched. The single node of {@link CommandsBench} is measured too.
 * <p>
 * The three nodes share a JVM, and so do the three peers. On a machine with few processors, three JVMs each would need minutes to warm up,
 * and the benchmark compares only what the engine adds to Ratis. All messages go through sockets, and all entries are synced.
 */
final class GroupBench implements Benchmark {

    private static final int CALLERS = 256;
    /** There are three things to measure instead of two, so each gets less time. */
    private static final int SHARE = 2;
    private static final int LEAST_SECONDS = 3;

    @Override
    public List<BenchResult> run(Run run) throws Exception {
        Conditions conditions = run.conditions();
        try (ChildJvm bare = run.child(ChildMain.Task.BARE_GROUP, run.newData("bare"));
                ChildJvm nodes = run.child(ChildMain.Task.ENGINE_GROUP, run.newData("nodes"));
                ChildJvm single = run.child(ChildMain.Task.ENGINE, run.newData("single"))) {
            CommandRounds.awaitReady(bare);
            CommandRounds.awaitReady(nodes);
            CommandRounds.awaitReady(single);
            Rounds rounds = Rounds.take(
                    new Rounds.Plan(CALLERS, Math.max(LEAST_SECONDS, run.seconds() / SHARE), run.warmUpMillis()),
                    plan -> measureRound(bare, plan), plan -> measureRound(nodes, plan),
                    plan -> measureRound(single, plan), run.progress());
            return List.of(BenchResult.ofRounds("group",
                    "durable records of " + Shapes.meanCommandBytes() + " B, batched, in three plain Ratis peers, "
                            + CALLERS + " callers",
                    "durable commands, two for each two-branch TCC without calls, on three nodes, " + CALLERS
                            + " callers",
                    rounds, conditions.ended())
                    .with("single_per_s", rounds.other().opsPerSecond()).with("ratio_to_single", rounds.ratioToOther())
                    .with("single_p50_us", rounds.other().p50Micros())
                    .with("single_cpu_us", rounds.other().cpuMicrosPerOp()));
        }
    }

    private static Measured measureRound(ChildJvm child, Callers.Plan plan) throws IOException, InterruptedException {
        return CommandRounds.request(child, plan)
                .measured();
    }
}
