package io.holdfast.bench;

import io.holdfast.bench.measure.BenchResult;
import io.holdfast.bench.orders.Deployment;
import io.holdfast.bench.orders.OrderDatabase;
import io.holdfast.bench.orders.OrderJvm;
import io.holdfast.bench.orders.OrderLoad;
import io.holdfast.bench.orders.OrderRounds;
import io.holdfast.bench.orders.Role;
import io.holdfast.bench.orders.Round;
import io.holdfast.components.HoldfastServer;
import io.holdfast.components.MissingProgramException;
import java.util.ArrayList;
import java.util.List;

/** The workload of {@link OrdersBench} in other deployments, and the separate warm-up of server and client. */
final class OrderVariantsBench implements Benchmark {
    @Override
    public List<BenchResult> run(Run run) throws Exception {
        OrderRounds rounds = new OrderRounds(run.directory(), run.seconds(), run.progress());
        try (OrderDatabase database = OrderDatabase.postgres(run.directory());
                HoldfastServer server = run.server("server");
                OrderJvm application = run.orderApplication()) {
            BenchResult warm = rounds.compare("orders-local", application.connect(Role.LOCAL, database, server),
                    OrderLoad.SPREAD);
            List<BenchResult> rows = new ArrayList<>(List.of(warm));
            application.disconnect();
            try (OrderJvm second = run.orderApplication()) {
                rows.add(OrderRounds.earlyRow("orders-new-client", "a new client with a warm server",
                        rounds.early(second.connect(Role.LOCAL, database, server)), warm));
                second.disconnect();
                rows.add(OrderRounds.earlyRow("orders-new-server", "a new server with a warm client",
                        onNewServer(run, rounds, application, database), warm));

                Deployment service = application.connect(Role.LOCAL, database, server);
                rows.add(rounds.compare("orders-remote", second.connect(Role.RELAYING, service), OrderLoad.SPREAD));
                rows.add(rounds.compare("orders-joined", second.connect(Role.JOINING, service), OrderLoad.SPREAD));
                second.disconnect();
            }
            // Last, because a second JDBC driver changes the application's compiled code.
            try (OrderDatabase mariaDb = OrderDatabase.mariaDb(run.directory())) {
                rows.add(rounds.compare("orders-mariadb", application.connect(Role.LOCAL, mariaDb, server),
                        OrderLoad.SPREAD));
                application.disconnect();
            } catch (MissingProgramException e) {
                run.progress().say("skipped orders-mariadb, because " + e.getMessage());
            }
            return rows;
        }
    }

    private Round onNewServer(Run run, OrderRounds rounds, OrderJvm application, OrderDatabase database)
            throws Exception {
        try (HoldfastServer server = run.server("new-server")) {
            Round early = rounds.early(application.connect(Role.LOCAL, database, server));
            application.disconnect();
            return early;
        }
    }
}
