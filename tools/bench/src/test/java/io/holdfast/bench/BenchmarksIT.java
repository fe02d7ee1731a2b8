package io.holdfast.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.bench.measure.BenchResult;
import io.holdfast.bench.process.ServerJvm;
import io.holdfast.bench.process.Workplace;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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
    /** So many commands that a native stream has to carry more than one request may, twice of each. */
    private static final int ARCHIVED = 100_000;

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
        assertThat(row.goal()).isNotNull();
        assertThat(number(row, "single_per_s")).isPositive();
        assertThat(number(row, "ratio_to_single")).isPositive();
    }

    @Test
    @Tag("nightly")
    void dtmSaga() throws Exception {
        List<BenchResult> rows = run(new DtmSagaBench(List.of(1)));
        assertThat(rows).extracting(BenchResult::name).containsExactly("dtm-saga-1");
        rows.forEach(BenchmarksIT::assertRates);
        assertThat(rows.getFirst().goal()).isNotNull();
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
    void calls() throws Exception {
        List<BenchResult> rows = run(new CallsBench());
        assertThat(rows).extracting(BenchResult::name).containsExactly("calls", "calls-grpc");
        rows.forEach(BenchmarksIT::assertRates);
        assertThat(rows.getFirst().goal()).isNotNull();
    }

    @Test
    @Tag("nightly")
    void slowParticipant() throws Exception {
        BenchResult row = only(run(new SlowParticipantBench(1)));
        assertThat(row.floor().value()).isPositive();
        assertThat(row.product().value()).isPositive();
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
    void overload() throws Exception {
        BenchResult row = only(run(new OverloadBench(2)));
        assertThat(row.floor().value()).isPositive();
        assertThat(row.details()).containsKeys("refusal_p99_us", "useful_per_s", "rss_mib");
    }

    /** Holdfast itself stands for the other server. */
    @Test
    @Tag("nightly")
    void sagasBesideAnotherServer() throws Exception {
        try (Workplace place = Workplace.create(others);
                ServerJvm peer = ServerJvm.start(place, new ServerJvm.Start(PackagedServer.class.getName(),
                        place.newDirectory("peer"), List.of())).awaitListening()) {
            List<BenchResult> rows = run(new SagaBench(List.of(2), 1), peer.address());
            assertThat(rows).extracting(BenchResult::name).containsExactly("saga-2", "saga-new");
            rows.forEach(BenchmarksIT::assertRates);
            assertThat(number(rows.getFirst(), "peer_per_s")).isPositive();
            assertThat(number(rows.getFirst(), "ratio_to_peer")).isPositive();
        }
    }

    /** All that fills the archive comes on one stream. */
    @Test
    @Tag("nightly")
    void randomIds() throws Exception {
        BenchResult row = only(run(new RandomIdsBench()));
        assertRates(row);
        assertThat(row.goal()).isNotNull();
        assertThat(number(row, "commands_on_the_stream")).isGreaterThan(2.0 * ARCHIVED);
    }

    @Test
    @Tag("nightly")
    void restart() throws Exception {
        BenchResult row = only(run(new RestartBench(1, false)));
        assertThat(row.floor().value()).isPositive();
        assertThat(row.product().value()).isPositive();
        assertThat(number(row, "recovered_ms")).isPositive();
        assertThat(number(row, "port_open_ms")).isPositive();
        assertThat(number(row, "of_that_store_ms") + number(row, "of_that_log_ms")).isEqualTo(
                number(row, "recovered_ms"));
        assertThat(number(row, "recovery_at_ms")).isPositive();
        assertThat(number(row, "first_decision_ms")).isPositive();
        assertThat(row.details().get("tail_transactions")).isInstanceOf(Integer.class).isNotEqualTo(0);
    }

    @Test
    @Tag("nightly")
    void heap() throws Exception {
        BenchResult row = only(run(new HeapBench()));
        // Two branches with four URLs and 400 bytes of payload.
        assertThat(row.floor().value()).isBetween(500.0, 2_000.0);
        assertThat(row.product().value()).isBetween(200.0, 5_000.0);
    }

    @Test
    @Tag("nightly")
    void timer() throws Exception {
        List<BenchResult> rows = run(new TimerBench());
        assertThat(rows).extracting(BenchResult::name).containsExactly("timer", "timer-cpu");
        assertThat(number(rows.getFirst(), "max_us")).isPositive().isLessThan(30_000_000);
        assertThat(number(rows.getFirst(), "p99_us")).isLessThanOrEqualTo(number(rows.getFirst(), "max_us"));
        assertThat(rows.getLast().product().value()).isPositive().isLessThan(400);
        assertThat(rows.getLast().details()).containsKeys("percent_core", "percent_log", "percent_store");
    }

    private List<BenchResult> run(Benchmark benchmark) throws Exception {
        return run(benchmark, null);
    }

    private List<BenchResult> run(Benchmark benchmark, @Nullable InetSocketAddress peer) throws Exception {
        List<String> said = new ArrayList<>();
        List<BenchResult> rows;
        try (Workplace workplace = Workplace.create(directory)) {
            rows = benchmark
                    .run(new Run(workplace, PackagedServer.class.getName(), SECONDS, TRANSACTIONS, ARCHIVED, peer,
                            said::add));
            assertThat(workplace.path().resolve(benchmark.name() + "-1")).doesNotExist();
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
        assertThat(row.floor().value()).isPositive();
        assertThat(row.product().value()).isPositive();
        assertThat(row.ratio()).isEqualTo(row.product().value() / row.floor().value());
        assertThat(number(row, "p50_us")).isPositive().isLessThanOrEqualTo(number(row, "p99_us"));
        assertThat(number(row, "cpu_us")).isPositive();
        assertThat(number(row, "floor_cpu_us")).isPositive();
        assertThat(row.json()).containsKeys("name", "floor", "product", "ratio", "p50_us", "p99_us", "goal", "reached",
                "sync_p50_us", "load_start", "load_end", "file_system", "warm_up_ms");
    }

    private static double number(BenchResult row, String key) {
        return row.details().get(key) instanceof Number number ? number.doubleValue() : Double.NaN;
    }
}
