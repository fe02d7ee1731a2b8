package io.holdfast.bench;

import io.holdfast.bench.measure.BenchResult;
import io.holdfast.bench.measure.EarlierRatios;
import io.holdfast.bench.measure.Machine;
import io.holdfast.bench.measure.ResultTable;
import io.holdfast.bench.process.Progress;
import io.holdfast.bench.soak.SoakCommand;
import io.holdfast.components.HoldfastServer;
import io.holdfast.components.MissingProgramException;
import io.holdfast.components.WorkDirectory;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code holdfast bench}: measures this machine, and compares each figure with a baseline from the same run. */
@Command(name = "bench", description = "Runs benchmarks and compares each result with a baseline measured in the same run.", mixinStandardHelpOptions = true, sortOptions = false, subcommands = SoakCommand.class)
public final class BenchCommand implements Callable<Integer> {

    private static final List<Map.Entry<String, Benchmark>> ALL = List.of(Map.entry("orders", new OrdersBench()),
            Map.entry("orders-variants", new OrderVariantsBench()), Map.entry("commands", new CommandsBench()),
            Map.entry("group", new GroupBench()), Map.entry("saga", new SagaBench(SagaBench.CALLERS)),
            Map.entry("dtm-saga", new DtmSagaBench(DtmSagaBench.CALLERS)),
            Map.entry("tcc", new TccBench(TccBench.CALLERS)),
            Map.entry("signal", new SignalBench()), Map.entry("platform", new PlatformBench()),
            Map.entry("tenants", new TenantsBench()),
            Map.entry("console", new ConsoleBench()), Map.entry("restart", new RestartBench(RestartBench.ROUNDS, true)),
            Map.entry("heap", new HeapBench()), Map.entry("cluster", new ClusterBench(ClusterBench.CALLERS)),
            Map.entry("failover", new FailoverBench()), Map.entry("overload", new OverloadBench(OverloadBench.SLOTS)));

    private static final int HTTP_PORT = 80;

    private final String serverMain;

    @Option(names = "--only", split = ",", paramLabel = "NAME", description = "Runs only these benchmarks: orders, orders-variants, commands, group, saga, dtm-saga, tcc, signal, platform, tenants, console, restart, heap, cluster, failover, overload.")
    private List<String> only = List.of();

    @Option(names = "--seconds", defaultValue = "15", paramLabel = "N", description = "Measurement time in seconds for each side of a throughput benchmark, baseline and Holdfast; the order benchmarks use two thirds of it per row"
            + " (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(names = "--transactions", defaultValue = "1000000", paramLabel = "N", description = "Number of open transactions in the restart and heap benchmarks, and of archived ones in the console benchmark (default: ${DEFAULT-VALUE}).")
    private int transactions;

    @Option(names = "--peer", paramLabel = "URL", description = "Additional server to measure in the saga benchmark, for example http://127.0.0.1:36789. It must"
            + " implement dtm's HTTP API and be able to call participants on this machine.")
    private @Nullable URI peer;

    @Option(names = "--compare", paramLabel = "FILE", description = "Fails if a ratio is more than 20 percent worse than in this file, which --markdown wrote on"
            + " the same machine. Compares only ratios that are medians of several rounds.")
    private @Nullable Path earlier;

    @Option(names = "--dir", defaultValue = ".", paramLabel = "DIR", description = "Directory on the disk to measure (default: the working directory).")
    private Path directory = Path.of(".");

    @Option(names = "--json", paramLabel = "FILE", description = "Also writes the table as JSON, one row per line.")
    private @Nullable Path json;

    @Option(names = "--markdown", paramLabel = "FILE", description = "Also writes the table as Markdown, for docs/internals/performance.md.")
    private @Nullable Path markdown;

    @Spec
    private @Nullable CommandSpec spec;

    /** Measures the server that is on the class path. */
    public BenchCommand() {
        this(HoldfastServer.MAIN_CLASS);
    }

    /** @param serverMain the class that supports {@code server --data DIR --port P --config FILE} */
    BenchCommand(String serverMain) {
        this.serverMain = serverMain;
    }

    @Override
    public Integer call() throws Exception {
        requireRange("--seconds", seconds, 3, 3_600);
        requireRange("--transactions", transactions, 1_000, 10_000_000);
        if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
            throw wrong("--dir=" + directory + ", allowed: an existing, writable directory");
        }
        requireFile("--json", json);
        requireFile("--markdown", markdown);
        InetSocketAddress beside = beside();
        EarlierRatios ratios = earlier == null ? null : earlierRatios(earlier);
        List<Map.Entry<String, Benchmark>> chosen = chosen();
        PrintWriter out = commandLine().getOut();
        List<BenchResult> results = new ArrayList<>();
        describe(Machine.of(directory), out);
        for (Map.Entry<String, Benchmark> benchmark : chosen) {
            Progress progress = progress(benchmark.getKey(), out);
            try (WorkDirectory files = WorkDirectory.create(directory)) {
                results.addAll(
                        benchmark.getValue().run(new Run(files, serverMain, seconds, transactions, beside, progress)));
            } catch (MissingProgramException e) {
                if (!only.isEmpty()) {
                    throw e;
                }
                progress.say("skipped, because " + e.getMessage());
            }
        }
        ResultTable.print(results, out);
        if (json != null) {
            ResultTable.write(results, json);
        }
        if (markdown != null) {
            Files.writeString(markdown, ResultTable.markdown(results));
        }
        return ratios == null ? CommandLine.ExitCode.OK : compare(ratios, results);
    }

    private int compare(EarlierRatios ratios, List<BenchResult> results) {
        List<String> worse = ratios.worse(results);
        worse.forEach(line -> commandLine().getErr().println("regression: " + line));
        commandLine().getErr().flush();
        return worse.isEmpty() ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
    }

    private EarlierRatios earlierRatios(Path page) {
        try {
            return EarlierRatios.read(page);
        } catch (IOException e) {
            throw wrong("--compare=" + page + ", allowed: a file with a table written by --markdown");
        }
    }

    private @Nullable InetSocketAddress beside() {
        if (peer == null) {
            return null;
        }
        if (!"http".equals(peer.getScheme()) || peer.getHost() == null || !List.of("", "/").contains(peer.getPath())) {
            throw wrong("--peer=" + peer + ", allowed: http://HOST:PORT");
        }
        return new InetSocketAddress(peer.getHost(), peer.getPort() < 0 ? HTTP_PORT : peer.getPort());
    }

    private static void describe(Machine machine, PrintWriter out) {
        out.printf(Locale.ROOT,
                "disk: %s, %s%nmachine: %d processors, %,d MiB, load %.2f; java %s, heap of each JVM at most"
                        + " %,d MiB%n",
                machine.fileSystem(), machine.mount(), machine.processors(), machine.memoryBytes() >> 20,
                Machine.load(), machine.java(), machine.maxHeapBytes() >> 20);
        if (machine.isInMemory()) {
            out.println(
                    "WARNING: this directory is in memory, so syncs are free and nothing is durable. The results do"
                            + " not represent durable transactions. Use --dir to select a directory on a disk.");
        }
        out.flush();
    }

    private static Progress progress(String name, PrintWriter out) {
        return line -> {
            out.println("  " + name + ": " + line);
            out.flush();
        };
    }

    private List<Map.Entry<String, Benchmark>> chosen() {
        List<String> names = ALL.stream().map(Map.Entry::getKey).toList();
        for (String name : only) {
            if (!names.contains(name)) {
                throw wrong("--only=" + name + ", allowed: " + String.join(", ", names));
            }
        }
        return ALL.stream().filter(benchmark -> only.isEmpty() || only.contains(benchmark.getKey())).toList();
    }

    private void requireRange(String option, int value, int least, int most) {
        if (value < least || value > most) {
            throw wrong(option + "=" + value + ", allowed: " + least + " to " + most);
        }
    }

    private void requireFile(String option, @Nullable Path file) {
        if (file != null && (Files.isDirectory(file) || !Files.isWritable(file.toAbsolutePath().getParent()))) {
            throw wrong(option + "=" + file + ", allowed: a file in an existing, writable directory");
        }
    }

    private ParameterException wrong(String message) {
        return new ParameterException(commandLine(), message);
    }

    private CommandLine commandLine() {
        return Objects.requireNonNull(spec, "picocli sets it before it calls").commandLine();
    }
}
