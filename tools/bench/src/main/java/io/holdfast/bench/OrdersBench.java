package io.holdfast.bench;

import io.holdfast.bench.measure.BenchResult;
import io.holdfast.bench.measure.Conditions;
import io.holdfast.bench.measure.Figure;
import io.holdfast.bench.measure.ProcessUsage;
import io.holdfast.bench.orders.Deployment;
import io.holdfast.bench.orders.OrderDatabase;
import io.holdfast.bench.orders.OrderJvm;
import io.holdfast.bench.orders.OrderLoad;
import io.holdfast.bench.orders.OrderRounds;
import io.holdfast.bench.orders.Role;
import io.holdfast.bench.orders.Round;
import io.holdfast.components.HoldfastServer;
import java.io.IOException;
import java.util.List;

/** Orders on PostgreSQL: two-branch TCCs with the Java client and the fence. Baseline: the same SQL without coordinator and fence. */
final class OrdersBench implements Benchmark {

    @Override
    public List<BenchResult> run(Run run) throws Exception {
        OrderRounds rounds = new OrderRounds(run.directory(), run.seconds(), run.progress());
        try (OrderDatabase database = OrderDatabase.postgres(run.directory());
                HoldfastServer server = run.server("server");
                OrderJvm application = run.orderApplication()) {
            double idleMebibytes = ProcessUsage.peakResidentMebibytes(server.process().pid());
            Deployment local = application.connect(Role.LOCAL, database, server);
            Round early = rounds.early(local);
            BenchResult spread = rounds.compare("orders-32", local, OrderLoad.SPREAD);
            BenchResult hotUnbatched = rounds.compare("orders-hot-unbatched", local, OrderLoad.HOT);
            BenchResult single = rounds.compare("orders-1", local, OrderLoad.SINGLE);

            Deployment batched = application.connect(Role.BATCHED, database, server);
            BenchResult spreadBatched = rounds.compare("orders-32-batched", batched, OrderLoad.SPREAD);
            BenchResult hot = rounds.compare("orders-hot", batched, OrderLoad.HOT);

            BenchResult started = OrderRounds.earlyRow("orders-new", "a new server and a new client", early, spread);
            return List.of(spread, spreadBatched, hot, hotUnbatched, single, started,
                    memory(server, idleMebibytes, hot.conditions()));
        }
    }

    private static BenchResult memory(HoldfastServer server, double idleMebibytes, Conditions conditions)
            throws IOException {
        double peak = ProcessUsage.peakResidentMebibytes(server.process().pid());
        return BenchResult.ofFigures("orders-memory",
                new Figure(idleMebibytes, "MiB", "the server's peak RSS before the first order"),
                new Figure(peak, "MiB", "the server's peak RSS after all rows"),
                conditions);
    }
}
