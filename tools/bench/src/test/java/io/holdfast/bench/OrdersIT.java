package io.holdfast.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.bench.measure.BenchResult;
import io.holdfast.bench.orders.InstalledPrograms;
import io.holdfast.components.MariaDbServer;
import io.holdfast.components.PostgresServer;
import io.holdfast.components.WorkDirectory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the order benchmarks too briefly for meaningful results. */
@Tag("extended")
@Timeout(400)
class OrdersIT {
    @TempDir
    private Path directory;

    @Test
    void ordersReportsEveryRow() throws Exception {
        assertThat(run(new OrdersBench())).extracting(BenchResult::name).containsExactly("orders-32",
                "orders-32-batched", "orders-hot",
                "orders-hot-unbatched", "orders-1", "orders-new", "orders-memory");
    }

    @Test
    @Tag("nightly")
    void variantsReportEveryRow() throws Exception {
        InstalledPrograms.assume(MariaDbServer.programs());
        assertThat(run(new OrderVariantsBench())).extracting(BenchResult::name).containsExactly("orders-local",
                "orders-new-client",
                "orders-new-server", "orders-remote", "orders-joined", "orders-mariadb");
    }

    private List<BenchResult> run(Benchmark benchmark) throws Exception {
        InstalledPrograms.assume(PostgresServer.programs());
        List<ProcessHandle> before = ProcessHandle.current().children().toList();
        List<BenchResult> rows;
        try (WorkDirectory files = WorkDirectory.create(directory)) {
            rows = benchmark
                    .run(new Run(files, PackagedServer.class.getName(), 0, 0, null, System.out::println));
            assertThat(rows).allSatisfy(row -> assertThat(row.ratio()).as(row.name()).isFinite().isNotNegative());
            for (String key : List.of("application_cpu_us", "server_cpu_us", "database_cpu_us", "jit_share")) {
                assertThat((Double) rows.getFirst().details().get(key)).as(key).isPositive();
            }
        }
        assertThat(ProcessHandle.current().children()).filteredOn(child -> !before.contains(child))
                .allSatisfy(child -> assertThat(child.onExit()).succeedsWithin(Duration.ofSeconds(30)));
        return rows;
    }
}
