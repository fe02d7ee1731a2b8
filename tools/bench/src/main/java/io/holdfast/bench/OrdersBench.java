package io.holdfast.bench;

import io.holdfast.bench.measure.BenchResult;
import io.holdfast.bench.measure.Conditions;
import io.holdfast.bench.measure.Figure;
import io.holdfast.bench.measure.Goal;
import io.holdfast.bench.orders.Deployment;
import io.holdfast.bench.orders.OrderDatabase;
import io.holdfast.bench.orders.OrderJvm;
import io.holdfast.bench.orders.OrderLoad;
import io.holdfast.bench.orders.OrderRounds;
import io.holdfast.bench.orders.Role;
import io.holdfast.bench.orders.Round;
import io.holdfast.bench.process.ProcessUsage;
import io.holdfast.bench.process.ServerJvm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Orders on PostgreSQL: two-branch TCCs with the Java client and the fence. Baseline: the same SQL without coordinator and fence. */
final class OrdersBench implements Benchmark {
    private static final double MIN_RATE_RATIO = 0.7;
    private static final double MIN_EARLY_RATIO = 0.6;
    private static final int MAX_LATENCY_RATIO = 2;
    private static final double MAX_RESIDENT_MEBIBYTES = 512;

    @Override
    public String name() {
        return "orders";
    }

    @Override
    public String description() {
        return "orders with the fence on PostgreSQL, compared with the same SQL without a coordinator";
    }

    @Override
    public List<BenchResult> run(Run run) throws Exception {
        Path data = run.workplace().newDirectory(name());
        OrderRounds rounds = new OrderRounds(run.workplace(), run.seconds(), run.progress());
        try (OrderDatabase database = OrderDatabase.postgres(run.workplace());
                ServerJvm server = run.server(data).awaitListening();
                OrderJvm application = run.orderApplication()) {
            double idleMebibytes = ProcessUsage.peakResidentMebibytes(server.pid());
            Deployment local = application.connect(Role.LOCAL, database, server);
            Round early = rounds.early(local);
            BenchResult spread = rounds.compare("orders-32", local, OrderLoad.SPREAD)
                    .withGoal(ratio -> Goal.ratioAtLeast(MIN_RATE_RATIO, ratio));
            BenchResult hotUnbatched = rounds.compare("orders-hot-unbatched", local, OrderLoad.HOT);
            BenchResult single = rounds.compare("orders-1", local, OrderLoad.SINGLE)
                    .withGoal(ratio -> new Goal("ratio at most " + MAX_LATENCY_RATIO, ratio <= MAX_LATENCY_RATIO));

            Deployment batched = application.connect(Role.BATCHED, database, server);
            BenchResult spreadBatched = rounds.compare("orders-32-batched", batched, OrderLoad.SPREAD)
                    .withGoal(ratio -> Goal.ratioAtLeast(MIN_RATE_RATIO, ratio));
            BenchResult hot = rounds.compare("orders-hot", batched, OrderLoad.HOT)
                    .withGoal(ratio -> new Goal("ratio above 1", ratio > 1));

            BenchResult started = OrderRounds.earlyRow("orders-new", "a new server and a new client", early, spread)
                    .withGoal(ratio -> Goal.ratioAtLeast(MIN_EARLY_RATIO, ratio));
            return List.of(spread, spreadBatched, hot, hotUnbatched, single, started,
                    memory(server, idleMebibytes, hot.conditions()));
        } finally {
            run.workplace().discard(data);
        }
    }

    private static BenchResult memory(ServerJvm server, double idleMebibytes, Conditions conditions)
            throws IOException {
        double peak = ProcessUsage.peakResidentMebibytes(server.pid());
        return BenchResult.ofFigures("orders-memory",
                new Figure(idleMebibytes, "MiB", "the server's peak RSS before the first order"),
                new Figure(peak, "MiB", "the server's peak RSS after all rows"),
                Goal.under("RSS", MAX_RESIDENT_MEBIBYTES, "MiB", peak),
                conditions);
    }
}
