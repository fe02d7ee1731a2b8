package io.holdfast.conformance.seata;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Measures Holdfast and Seata's server alternately, with the same client. {@code scripts/seata-benchmark.sh} runs it. */
class SeataBenchmark {

    private static final int ROUNDS = 5;
    private static final int SECONDS = 6;
    private static final int WARM_UP_SECONDS = 60;
    private static final int ROW_WRITERS = 50;
    private static final Step EMPTY = new Step("action", "empty", "");

    private record Side(String name, Application client) {}

    private interface Workload {
        Measurement run(Application client, int seconds) throws Exception;
    }

    private final StringBuilder table = new StringBuilder(
            """
                    | Workload | Server | Commits/s | p50 (ms) | p99 (ms) | Maximum (ms) | Failed attempts | Fewest commits of a writer |
                    |---|---|---|---|---|---|---|---|
                    """);

    /** The measurement has no network. */
    @Test
    void downloadLibraries() throws Exception {
        assertThat(List.of(ClientVersion.SELECTED.classPath(), BaselineServer.classPath()))
                .allMatch(path -> path.contains("seata"));
    }

    @Test
    void compare() throws Exception {
        try (BaselineServer seata = new BaselineServer();
                Server holdfast = Server.launch();
                Application ofSeata = client(seata);
                Application ofHoldfast = client(holdfast);
                Application withAgent = client(holdfast, Application.WITH_AGENT)) {
            List<Side> sides = List.of(new Side("Seata", ofSeata), new Side("Holdfast", ofHoldfast),
                    new Side("Holdfast, with the agent", withAgent));
            warmUp(sides, WARM_UP_SECONDS, tcc(64));
            for (int writers : List.of(1, 64, 256)) {
                measure("TCC, " + writers, sides, tcc(writers));
            }
            warmUp(sides, WARM_UP_SECONDS / 3, SeataBenchmark::writeOneRow);
            measure("AT on one row, " + ROW_WRITERS, sides, SeataBenchmark::writeOneRow);
        }
        Files.writeString(Workspace.BUILD.resolve("seata-benchmark.md"), table);
    }

    private static Application client(Endpoint server, String... options) throws Exception {
        return new Application(ClientVersion.SELECTED, "benchmark", Dialect.MARIADB, List.of(server),
                Stream.concat(Stream.of(options), Stream.of("driver.mode=at", "driver.actions=Empty",
                        "org.slf4j.simpleLogger.defaultLogLevel=off")).toArray(String[]::new));
    }

    private static Workload tcc(int writers) {
        return (client, seconds) -> client.measure(writers, seconds, EMPTY, EMPTY);
    }

    private static Measurement writeOneRow(Application client, int seconds) throws Exception {
        Account account = Dialect.MARIADB.database("orders").newAccount();
        Measurement measurement = client.measure(ROW_WRITERS, seconds, account.add(1));
        assertThat(account.balance()).isEqualTo(100 + measurement.commits());
        return measurement;
    }

    private static void warmUp(List<Side> sides, int seconds, Workload workload) throws Exception {
        for (Side side : sides) {
            workload.run(side.client(), seconds);
        }
    }

    /** Reports the round of each side with the median rate. */
    private void measure(String name, List<Side> sides, Workload workload) throws Exception {
        List<List<Measurement>> rounds = sides.stream().<List<Measurement>>map(_ -> new ArrayList<>()).toList();
        for (int i = 0; i < ROUNDS * sides.size(); i++) {
            rounds.get(i % sides.size()).add(workload.run(sides.get(i % sides.size()).client(), SECONDS));
        }
        for (int i = 0; i < sides.size(); i++) {
            rounds.get(i).sort(Comparator.comparingDouble(Measurement::rate));
            Measurement median = rounds.get(i).get(ROUNDS / 2);
            table.append(String.format(Locale.ROOT, "| %s | %s | %,.0f | %,.1f | %,.1f | %,.0f | %,d | %,d |%n", name,
                    sides.get(i).name(), median.rate(), median.p50Millis(), median.p99Millis(), median.maxMillis(),
                    median.failures(), median.fewestCommits()));
        }
    }
}
