package io.holdfast.bench;

import io.holdfast.bench.measure.BenchResult;
import io.holdfast.bench.measure.Callers;
import io.holdfast.bench.measure.Conditions;
import io.holdfast.bench.measure.CpuTime;
import io.holdfast.bench.measure.Goal;
import io.holdfast.bench.measure.Measured;
import io.holdfast.bench.measure.Turns;
import io.holdfast.bench.process.ServerJvm;
import io.holdfast.bench.wire.Gids;
import io.holdfast.bench.wire.NativeStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Two-branch TCCs with random ids of the client on one native stream, at a server with a full archive of such ids. Each begin has to look
 * up its id there. Floor: the same at a server that began with an empty archive.
 */
final class RandomIdsBench implements Benchmark {

    private static final int CALLERS = 256;
    private static final double GOAL = 0.80;
    /** Parallel requests while the archive is filled: fewer than a server accepts from one stream. */
    private static final int LANES = 2_048;
    /** Progress lines. */
    private static final int STEPS = 10;

    @Override
    public String name() {
        return "random-ids";
    }

    @Override
    public String description() {
        return "TCCs with random ids on one native stream with a full archive, compared with an empty one";
    }

    @Override
    public List<BenchResult> run(Run run) throws Exception {
        Path empty = run.workplace().newDirectory(name());
        Path full = run.workplace().newDirectory(name());
        try (ServerJvm emptyServer = run.server(empty).awaitListening();
                ServerJvm fullServer = run.server(full).awaitListening();
                NativeStream toEmpty = new NativeStream(emptyServer.address());
                NativeStream toFull = new NativeStream(fullServer.address())) {
            fill(toFull, run);
            Conditions conditions = Conditions.begin(run.workplace().path());
            Turns turns = Turns.take(new Turns.Plan(CALLERS, run.seconds(), run.warmUpMillis()),
                    plan -> turn(emptyServer, toEmpty, plan), plan -> turn(fullServer, toFull, plan), run.progress());
            String what = "two-branch TCCs with random ids on one native stream, callers: " + CALLERS;
            return List.of(BenchResult.ofTurns(name(), what + ", starting with an empty archive",
                    String.format(Locale.ROOT, "the same, starting with %,d archived transactions", run.archived()),
                    turns,
                    Goal.ratioAtLeast(GOAL, turns.ratio()), conditions.ended()).with("archived", run.archived())
                    .with("commands_on_the_stream", toFull.commands()));
        } finally {
            run.workplace().discard(empty);
            run.workplace().discard(full);
        }
    }

    private static Measured turn(ServerJvm server, NativeStream stream, Callers.Plan plan) throws Exception {
        return Callers.run(plan, CpuTime.ofThisProcess().and(server::cpuNanos),
                (caller, round) -> stream.transaction(Gids.random()));
    }

    private static void fill(NativeStream stream, Run run) throws Exception {
        AtomicInteger begun = new AtomicInteger();
        CompletableFuture<?>[] lanes = new CompletableFuture<?>[LANES];
        for (int lane = 0; lane < LANES; lane++) {
            CompletableFuture<Void> done = new CompletableFuture<>();
            lanes[lane] = done;
            Thread.ofVirtual().start(() -> {
                try {
                    for (int i = begun.incrementAndGet(); i <= run.archived(); i = begun.incrementAndGet()) {
                        stream.transaction(Gids.random());
                        if (i % Math.max(1, run.archived() / STEPS) == 0) {
                            run.progress().say(String.format(Locale.ROOT, "%,d archived, %,d commands on one stream", i,
                                    stream.commands()));
                        }
                    }
                    done.complete(null);
                } catch (Throwable failure) {
                    done.completeExceptionally(failure);
                }
            });
        }
        try {
            CompletableFuture.allOf(lanes).get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("the archive could not be filled", e.getCause());
        }
    }
}
