package io.holdfast.bench.measure;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Prints the rows for people and for programs. */
public final class ResultTable {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String ROW = "%-20s %14s %14s %7s%n";

    private ResultTable() {
    }

    /** Prints each row with its meaning and its conditions. */
    public static void print(List<BenchResult> results, PrintWriter out) {
        out.println();
        out.printf(Locale.ROOT, ROW, "", "baseline", "holdfast", "ratio");
        for (BenchResult result : results) {
            out.printf(Locale.ROOT, ROW, result.name(), result.baseline().shown(), result.holdfast().shown(),
                    String.format(Locale.ROOT, "%.2f", result.ratio()));
            out.println("    baseline  " + result.baseline().what());
            out.println("    holdfast  " + result.holdfast().what());
            if (!result.details().isEmpty()) {
                out.println("    " + result.details().entrySet().stream().map(ResultTable::shown)
                        .collect(Collectors.joining(", ")));
            }
            Conditions under = result.conditions();
            out.printf(Locale.ROOT, "    disk sync p50 %.0f us, p99 %.0f us; load %.2f before, %.2f after%n",
                    under.sync().p50Micros(), under.sync().p99Micros(), under.loadStart(), under.loadEnd());
        }
        out.println();
        out.println(
                "The baseline is measured on this machine in the same run; the ratio is holdfast divided by"
                        + " baseline. Percentiles are the latency of one Holdfast call; cpu_us is the CPU time of all"
                        + " processes per operation.");
        out.flush();
    }

    private static String shown(Map.Entry<String, Object> detail) {
        String name = detail.getKey();
        if (detail.getValue() instanceof Double number) {
            String digits = Math.abs(number) >= 100 ? "%,.0f" : Math.abs(number) >= 2 ? "%,.1f" : "%.2f";
            return name + " " + String.format(Locale.ROOT, digits, number);
        }
        return name + " " + detail.getValue();
    }

    /** The table as a page, with date and conditions. */
    public static String markdown(List<BenchResult> results) {
        StringBuilder text = new StringBuilder();
        if (!results.isEmpty()) {
            Machine machine = results.getFirst().conditions().machine();
            text.append(
                    String.format(Locale.ROOT, "Measured on %s: %d CPUs, %,d MiB, %s, Java %s.%n%n", LocalDate.now(),
                            machine.processors(), machine.memoryBytes() >> 20, machine.fileSystem(), machine.java()));
        }
        text.append(
                "| Benchmark | Baseline | Holdfast | Ratio | p50 (us) | p99 (us) | CPU (us) | Sync p50/p99 (us) | Load |\n");
        text.append("|---|---|---|---|---|---|---|---|---|\n");
        for (BenchResult result : results) {
            Conditions under = result.conditions();
            text.append(String.format(Locale.ROOT,
                    "| `%s` | %s | %s | %.2f | %s | %s | %s | %.0f / %.0f | %.1f to %.1f |%n", result.name(),
                    result.baseline().shown(), result.holdfast().shown(), result.ratio(),
                    cell(result, "p50_us"),
                    cell(result, "p99_us"), cell(result, "cpu_us"), under.sync().p50Micros(), under.sync().p99Micros(),
                    under.loadStart(), under.loadEnd()));
        }
        return text.toString();
    }

    private static String cell(BenchResult result, String key) {
        return result.details().get(key) instanceof Double number
                ? String.format(Locale.ROOT, Math.abs(number) >= 100 ? "%,.0f" : "%,.1f", number)
                : "";
    }

    /** Writes an array with one row per line. */
    public static void write(List<BenchResult> results, Path file) throws IOException {
        StringBuilder text = new StringBuilder("[\n");
        for (int i = 0; i < results.size(); i++) {
            text.append(JSON.writeValueAsString(results.get(i).json())).append(i + 1 < results.size() ? ",\n" : "\n");
        }
        Files.writeString(file, text.append("]\n"));
    }
}
