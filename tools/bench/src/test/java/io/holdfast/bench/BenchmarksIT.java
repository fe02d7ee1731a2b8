package io.holdfast.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.bench.measure.BenchResult;
import io.holdfast.bench.process.Jvms;
import io.holdfast.components.HoldfastServer;
import io.holdfast.components.WorkDirectory;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Each benchmark once, so short that figures mean nothing: they must be there, and in order. */
@Timeout(240)
@Tag("extended")
class BenchmarksIT {

    private static final int SECONDS = 1;
    private static final int TRANSACTIONS = 4_000;

    @TempDir
    private Path directory;
    @TempDir
    private Path others;

    @Test
    void commands() throws Exception {
        BenchResult row = only(run(new CommandsBench()));
        assertThat(row.name()).isEqualTo("commands");
        assertRates(row);
    }

    @Test
    @Tag("nightly")
    void group() throws Exception {
        BenchResult row = only(run(new GroupBench()));
        assertThat(row.name()).isEqualTo("group");
        assertRates(row);
        assertThat(number(row, "single_per_s")).isPositive();
        assertThat(number(row, "ratio_to_single")).isPositive();
    }

    @Test
    @Tag("nightly")
    void dtmSaga() throws Exception {
        List<BenchResult> rows = run(new DtmSagaBench(List.of(1)));
        assertThat(rows).extracting(BenchResult::name).containsExactly("dtm-saga-1");
        rows.forEach(BenchmarksIT::assertRates);
    }

    @Test
    @Tag("nightly")
    void console() throws Exception {
        List<BenchResult> rows = run(new ConsoleBench());

        assertThat(rows).extracting(BenchResult::name).containsExactly("console-queries", "console-open");
        assertThat(rows.getFirst().details()).containsEntry("unfinished", Math.min(TRANSACTIONS, 10_000));
    }

    @Test
    @Tag("nightly")
    void platform() throws Exception {
        assertThat(run(new PlatformBench())).extracting(BenchResult::name).containsExactly("platform-saga",
                "platform-tcc");
    }

    @Test
    @Tag("nightly")
    void tcc() throws Exception {
        List<BenchResult> rows = run(new TccBench(List.of(1)));

        assertThat(rows).extracting(BenchResult::name).containsExactly("tcc-1");
        rows.forEach(BenchmarksIT::assertRates);
    }

    @Test
    @Tag("nightly")
    @Timeout(900)
    void tenants() throws Exception {
        assertThat(run(new TenantsBench())).allMatch(row -> row.ratio() > 0).extracting(BenchResult::name)
                .containsExactly("tenants-begins", "tenants-searches", "tenants-hanging");
    }

    @Test
    void cluster() throws Exception {
        BenchResult row = only(run(new ClusterBench(4)));
        for (String key : List.of("leader_cpu_us", "leader_thread_us", "leader_sent_bytes", "follower2_received_bytes",
                "client_sent_bytes", "stock_cpu_us")) {
            assertThat(number(row, key)).as(key).isPositive();
        }
    }

    @Test
    @Tag("nightly")
    void failover() throws Exception {
        assertThat(run(new FailoverBench())).allMatch(row -> number(row, "requests") > number(row, "failed"))
                .extracting(BenchResult::name).containsExactly("failover-stop", "failover-kill");
    }

    @Test
    void overload() throws Exception {
        BenchResult row = only(run(new OverloadBench(2)));
        assertThat(row.baseline().value()).isPositive();
        assertThat(row.details()).containsKeys("refusal_p99_us", "useful_per_s", "rss_mib");
    }

    /** Holdfast itself stands for the other server. */
    @Test
    @Tag("nightly")
    void sagasBesideAnotherServer() throws Exception {
        try (WorkDirectory place = WorkDirectory.create(others);
                HoldfastServer peer = HoldfastServer
                        .start(place, "peer", Jvms.server(PackagedServer.class.getName(), Map.of())).awaitListening()) {
            List<BenchResult> rows = run(new SagaBench(List.of(2)), peer.address());
            assertThat(rows).extracting(BenchResult::name).containsExactly("saga-2");
            rows.forEach(BenchmarksIT::assertRates);
            assertThat(number(rows.getFirst(), "peer_per_s")).isPositive();
            assertThat(number(rows.getFirst(), "ratio_to_peer")).isPositive();
        }
    }

    @Test
    @Tag("nightly")
    void restart() throws Exception {
        BenchResult row = only(run(new RestartBench(2, false)));
        assertThat(row.baseline().value()).isPositive();
        assertThat(row.holdfast().value()).isPositive();
        assertThat(number(row, "recovered_ms")).isPositive();
        assertThat(number(row, "port_open_ms")).isPositive();
        assertThat(number(row, "of_that_store_ms") + number(row, "of_that_log_ms")).isEqualTo(
                number(row, "recovered_ms"));
        assertThat(number(row, "recovery_at_ms")).isPositive();
        assertThat(number(row, "first_decision_ms")).isPositive();
        assertThat(row.details().get("tail_transactions")).isInstanceOf(Integer.class).isNotEqualTo(0);
    }

    private List<BenchResult> run(Benchmark benchmark) throws Exception {
        return run(benchmark, null);
    }

    private List<BenchResult> run(Benchmark benchmark, @Nullable InetSocketAddress peer) throws Exception {
        List<String> said = new ArrayList<>();
        List<BenchResult> rows;
        try (WorkDirectory files = WorkDirectory.create(directory)) {
            rows = benchmark
                    .run(new Run(files, PackagedServer.class.getName(), SECONDS, TRANSACTIONS, peer,
                            said::add));
        }
        assertThat(said).isNotEmpty();
        assertThat(directory).isEmptyDirectory();
        return rows;
    }

    private static BenchResult only(List<BenchResult> rows) {
        assertThat(rows).hasSize(1);
        return rows.getFirst();
    }

    private static void assertRates(BenchResult row) {
        assertThat(row.baseline().value()).isPositive();
        assertThat(row.holdfast().value()).isPositive();
        assertThat(row.ratio()).isEqualTo(row.holdfast().value() / row.baseline().value());
        assertThat(number(row, "p50_us")).isPositive().isLessThanOrEqualTo(number(row, "p99_us"));
        assertThat(number(row, "cpu_us")).isPositive();
        assertThat(number(row, "floor_cpu_us")).isPositive();
        assertThat(row.json()).containsKeys("name", "floor", "product", "ratio", "p50_us", "p99_us",
                "sync_p50_us", "load_start", "load_end", "file_system", "warm_up_ms");
    }

    private static double number(BenchResult row, String key) {
        return row.details().get(key) instanceof Number number ? number.doubleValue() : Double.NaN;
    }
}
