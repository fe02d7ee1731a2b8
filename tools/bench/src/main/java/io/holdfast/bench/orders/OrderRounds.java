package io.holdfast.bench.orders;

import io.holdfast.bench.measure.BenchResult;
import io.holdfast.bench.measure.Conditions;
import io.holdfast.bench.measure.Figure;
import io.holdfast.bench.measure.Median;
import io.holdfast.bench.measure.Rounds;
import io.holdfast.bench.process.Progress;
import io.holdfast.components.WorkDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Warms deployments up, measures them in rounds that alternate with the baseline, and builds the result rows. */
public final class OrderRounds {
    private static final int ROUND_MILLIS = 2_000;
    /** One round per side for this many of the requested seconds, as in the other benchmarks. */
    private static final int SECONDS_PER_ROUND = 3;
    /** Lets the callers start and the queues fill. */
    private static final int LEAD_MILLIS = 250;
    private static final int WARM_UP_ROUND_MILLIS = 1_000;
    /** The warm-up budget of all rows, as a multiple of the requested seconds. After it, each row still gets those seconds. */
    private static final int WARM_UP_FACTOR = 16;
    private static final int ROUNDS_PER_MESSAGE = 4;
    /** Above this share the compilers have a backlog, which they clear sooner beside a light load. */
    private static final double BUSY_COMPILER_SHARE = 0.15;
    private static final OrderLoad LIGHT = new OrderLoad(2, Table.ROWS);
    private static final int EARLY_MILLIS = 5_000;

    private final Path disk;
    private final int seconds;
    private final Progress progress;
    private final Map<Baseline, WarmUp> baselineWarmUps = new HashMap<>();
    private long warmUpBudgetMillis;

    /** The baseline runs the same code in all rows with this JVM and database driver, so it is warmed up once. */
    private record Baseline(OrderJvm caller, OrderDatabase database) {}

    private record WarmUp(long millis, boolean isPlateau) {}

    public OrderRounds(WorkDirectory directory, int seconds, Progress progress) {
        this.disk = directory.directory();
        this.seconds = seconds;
        this.progress = progress;
        this.warmUpBudgetMillis = seconds * 1_000L * WARM_UP_FACTOR;
    }

    /** Measures seconds 5 to 10 of the load. */
    public Round early(Deployment deployment) throws IOException, InterruptedException, SQLException {
        Round round = deployment.round(Side.HOLDFAST, OrderLoad.SPREAD, EARLY_MILLIS, EARLY_MILLIS);
        progress.say(String.format(Locale.ROOT, "seconds 5 to 10: %,.0f/s", round.perSecond()));
        return round;
    }

    /** Compares an {@link #early} round with Holdfast's rate in a row that was measured after the warm-up. */
    public static BenchResult earlyRow(String name, String what, Round early, BenchResult warm) {
        return withCpu(BenchResult
                .ofFigures(name, new Figure(warm.holdfast().value(), "/s", "a warm server and a warm client"),
                        new Figure(early.perSecond(), "/s", "seconds 5 to 10 of " + what), warm.conditions())
                .with("cpu_us", early.measured().cpuMicrosPerOp()), List.of(early));
    }

    /** Compares rates or, with one caller, median latencies. */
    public BenchResult compare(String name, Deployment deployment, OrderLoad load)
            throws IOException, InterruptedException, SQLException {
        long reserveMillis = seconds * 1_000L;
        WarmUp warmUp = warmUp(name, deployment, Side.HOLDFAST, load, Math.max(reserveMillis, warmUpBudgetMillis));
        warmUpBudgetMillis -= warmUp.millis();
        Baseline code = new Baseline(deployment.caller(), deployment.database());
        WarmUp baselineWarmUp = baselineWarmUps.get(code);
        if (baselineWarmUp == null || !baselineWarmUp.isPlateau()) {
            baselineWarmUp = warmUp(name, deployment, Side.BASELINE, OrderLoad.SPREAD, 2 * reserveMillis);
            baselineWarmUps.put(code, baselineWarmUp);
        }
        Conditions conditions = Conditions.begin(disk);
        List<Round> baseline = new ArrayList<>();
        List<Round> holdfast = new ArrayList<>();
        int count = Math.max(1, seconds / SECONDS_PER_ROUND);
        for (int round = 1; round <= count; round++) {
            baseline.add(measure(deployment, Side.BASELINE, load));
            holdfast.add(measure(deployment, Side.HOLDFAST, load));
            progress.say(String.format(Locale.ROOT, "%s, round %d of %d: baseline %,.0f/s, holdfast %,.0f/s", name,
                    round, count,
                    baseline.getLast().perSecond(), holdfast.getLast().perSecond()));
        }
        if (!isCompiled(baseline)) {
            baselineWarmUps.remove(code);
        }
        Rounds rounds = Rounds.of(baseline.stream().map(Round::measured).toList(),
                holdfast.stream().map(Round::measured).toList());
        String workload = String.format(Locale.ROOT, "orders on %s, %s, callers: %d, items: %,d",
                deployment.database().product(),
                deployment.role().description(), load.callers(), load.items());
        BenchResult row = withCpu(
                BenchResult.ofRounds(name, "the same four statements as four commits, without coordinator and fence",
                        workload, rounds, conditions.ended()),
                holdfast)
                .with("floor_application_cpu_us", Median.of(baseline, Round::applicationMicros))
                .with("floor_database_cpu_us", Median.of(baseline, Round::databaseMicros))
                .with("floor_jit_share", Median.of(baseline, Round::compilerShare))
                .with("warm_up_ms", warmUp.millis()).with("floor_warm_up_ms", baselineWarmUp.millis())
                .with("plateau", warmUp.isPlateau() && baselineWarmUp.isPlateau() && isCompiled(holdfast)
                        && isCompiled(baseline));
        if (load.callers() > 1) {
            return row;
        }
        double ratio = Median.of(IntStream.range(0, count)
                .mapToObj(
                        round -> holdfast.get(round).callers().p50Micros() / baseline.get(round).callers().p50Micros())
                .toList());
        return new BenchResult(name, new Figure(rounds.baseline().p50Micros(), "us", "p50 of " + row.baseline().what()),
                new Figure(rounds.holdfast().p50Micros(), "us", "p50 of " + workload), ratio, row.details(),
                row.conditions());
    }

    /** Other load on the machine can slow a warm-up so much that the compilers look idle. */
    private static boolean isCompiled(List<Round> rounds) {
        return Median.of(rounds, Round::compilerShare) < Plateau.IDLE_COMPILER_SHARE;
    }

    private static Round measure(Deployment deployment, Side side, OrderLoad load)
            throws IOException, InterruptedException, SQLException {
        Round round = deployment.round(side, load, LEAD_MILLIS, ROUND_MILLIS);
        if (round.perSecond() == 0) {
            throw new IllegalStateException("no order was confirmed within " + ROUND_MILLIS + " ms");
        }
        return round;
    }

    private WarmUp warmUp(String name, Deployment deployment, Side side, OrderLoad load, long limitMillis)
            throws IOException, InterruptedException, SQLException {
        long startNanos = System.nanoTime();
        Plateau plateau = new Plateau();
        for (int count = 1;; count++) {
            Round round = deployment.round(side, load, 0, WARM_UP_ROUND_MILLIS);
            plateau.add(round.perSecond(), round.compilerShare());
            long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
            boolean isLast = plateau.isReached() || millis >= limitMillis;
            if (isLast || count % ROUNDS_PER_MESSAGE == 0) {
                progress.say(String.format(Locale.ROOT,
                        "%s, %s warm-up %,d ms: %,.0f/s, JIT compilers %.0f%% of CPU time%s", name,
                        side.name().toLowerCase(Locale.ROOT), millis, round.perSecond(), 100 * round.compilerShare(),
                        isLast && !plateau.isReached() ? "; NO plateau yet, raise --seconds" : ""));
            }
            if (isLast) {
                return new WarmUp(millis, plateau.isReached());
            }
            if (round.compilerShare() > BUSY_COMPILER_SHARE) {
                deployment.round(side, LIGHT, 0, 2 * WARM_UP_ROUND_MILLIS);
            }
        }
    }

    private static BenchResult withCpu(BenchResult row, List<Round> rounds) {
        return row.with("application_cpu_us", Median.of(rounds, Round::applicationMicros))
                .with("server_cpu_us", Median.of(rounds, Round::serverMicros))
                .with("database_cpu_us", Median.of(rounds, Round::databaseMicros))
                .with("jit_share", Median.of(rounds, Round::compilerShare));
    }
}
