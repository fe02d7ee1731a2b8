package io.holdfast.bench.measure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EarlierRatiosTest {

    private static final Conditions CONDITIONS = new Conditions(
            new Machine(2, 1 << 30, "ext4", "/ (/dev/vda)", "25", 1 << 28), new SyncTime(130, 250), 0.5, 1.5);

    @TempDir
    private Path directory;

    @Test
    void aRatioThatFellByAFifthIsNamed() throws Exception {
        Path page = directory.resolve("page.md");
        Files.writeString(page,
                "# Figures\n\n" + ResultTable.markdown(List.of(rate("calls", 500), time("restart", 200))));
        EarlierRatios earlier = EarlierRatios.read(page);
        assertThat(earlier.worse(List.of(rate("calls", 401), time("restart", 249), rate("new", 1)))).isEmpty();
        assertThat(earlier.worse(List.of(rate("calls", 399), time("restart", 251)))).containsExactly(
                "calls has a ratio of 0.40, previously 0.50", "restart has a ratio of 2.51, previously 2.00");
    }

    @Test
    void singleSampleIsNotCompared() throws Exception {
        Path page = Files.writeString(directory.resolve("page.md"), ResultTable.markdown(List.of(rate("early", 500))));
        BenchResult sample = BenchResult.ofFigures("early", new Figure(1_000, "/s", "warm"), new Figure(1, "/s", "new"),
                CONDITIONS);

        assertThat(EarlierRatios.read(page).worse(List.of(sample))).isEmpty();
    }

    @Test
    void aPageWithoutTheTableIsRefused() throws Exception {
        Path page = Files.writeString(directory.resolve("page.md"), "| `name` | what |\n|---|---|\n");
        assertThatThrownBy(() -> EarlierRatios.read(page)).isInstanceOf(IOException.class)
                .hasMessageContaining("no row with a ratio");
    }

    private static BenchResult rate(String name, double perSecond) {
        return figure(name, "/s", 1_000, perSecond);
    }

    private static BenchResult time(String name, double millis) {
        return figure(name, "ms", 100, millis);
    }

    private static BenchResult figure(String name, String unit, double baseline, double holdfast) {
        return BenchResult
                .ofFigures(name, new Figure(baseline, unit, "bare"), new Figure(holdfast, unit, "with it"), CONDITIONS)
                .with("turns", 5);
    }
}
