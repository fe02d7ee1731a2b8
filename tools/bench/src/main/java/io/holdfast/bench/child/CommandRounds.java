package io.holdfast.bench.child;

import io.holdfast.bench.measure.Callers;
import io.holdfast.bench.measure.CpuTime;
import io.holdfast.bench.measure.Measured;
import io.holdfast.bench.process.ChildJvm;
import io.holdfast.bench.process.ParentLink;
import io.holdfast.engine.EngineOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Measures one round on request. One JVM has the minimal log and another one the engine, so that they neither warm up nor disturb each
 * other.
 */
public final class CommandRounds {

    private static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(2);

    private CommandRounds() {
    }

    /** The result of one round, in addition to the measurements of the callers. */
    public record Result(Measured measured, long snapshots) {}

    /** Waits until a child with one of the tasks {@code BARE_LOG} to {@code ENGINE_GROUP} is ready. */
    public static void awaitReady(ChildJvm child) throws IOException, InterruptedException {
        child.await(RESPONSE_TIMEOUT, String.class);
    }

    /** Lets such a child measure a round. */
    public static Result request(ChildJvm child, Callers.Plan plan) throws IOException, InterruptedException {
        return child.ask(plan, RESPONSE_TIMEOUT.plusMillis(plan.warmUpMillis() + (long) plan.millis()), Result.class);
    }

    static void ofBareLog(ParentLink parent, List<String> arguments) throws Exception {
        byte[] record = new byte[Shapes.meanCommandBytes()];
        try (BareLog log = new BareLog(Path.of(arguments.getFirst()).resolve("bare.log"))) {
            parent.answer("ready");
            while (true) {
                parent.answer(new Result(Callers.run(parent.next(Callers.Plan.class), CpuTime.ofThisProcess(),
                        (caller, round) -> log.append(record)), 0));
            }
        }
    }

    static void ofEngine(ParentLink parent, List<String> arguments) throws Exception {
        try (EngineNode node = new EngineNode(Path.of(arguments.getFirst()), EngineOptions.DEFAULT)) {
            parent.answer("ready");
            while (true) {
                parent.answer(round(node, parent.next(Callers.Plan.class)));
            }
        }
    }

    static Result round(EngineNode node, Callers.Plan plan) throws Exception {
        long snapshotsBefore = node.figures().storage().snapshots();
        String[] begun = new String[plan.callers()];
        Measured measured = Callers.run(plan, CpuTime.ofThisProcess(), (caller, round) -> {
            if (round % 2 == 0) {
                begun[caller] = node.newGid();
                node.submit(Shapes.empty(begun[caller]));
            } else {
                node.submit(Shapes.confirm(begun[caller]));
            }
        });
        return new Result(measured, node.figures().storage().snapshots() - snapshotsBefore);
    }
}
