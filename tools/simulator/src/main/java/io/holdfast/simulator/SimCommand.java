package io.holdfast.simulator;

import io.holdfast.api.internal.Durations;
import io.holdfast.simulator.SimOptions.Topology;
import io.holdfast.simulator.SimOptions.Workers;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code holdfast sim}: whole clusters on one thread, faults drawn from a seed. */
@Command(name = "sim", mixinStandardHelpOptions = true, sortOptions = false, description = {
        "Runs a deterministic simulation with network faults, disk faults and crashes, and checks the"
                + " guarantees at every step.",
        "A seed determines the topology, workload and faults. With --seed, runs that seed and prints its"
                + " trace. Otherwise, searches for a seed that violates a guarantee, minimizes the failing run and"
                + " prints the command to reproduce it."})
public final class SimCommand implements Callable<Integer> {

    private static final int EXIT_BROKEN = 1;
    private static final int MAX_TRANSACTIONS = 10_000;
    private static final int MAX_SPREAD_MILLIS = 3_600_000;
    private static final int MAX_THREADS = 256;
    private static final int SHRINK_RUNS = 600;
    private static final long PROGRESS_MILLIS = 5_000;
    /** The run is timed in nanoseconds. */
    private static final Duration MAX_DURATION = Duration.ofDays(Duration.ofNanos(Long.MAX_VALUE).toDays());

    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = "--seed", paramLabel = "N", description = "Runs this seed and prints its trace.")
    private @Nullable Long seed;

    @Option(names = "--trace", paramLabel = "FILE", description = "Writes the trace to this file instead of standard output. Requires --seed.")
    private @Nullable Path trace;

    @Option(names = "--for", paramLabel = "TIME", description = "Duration of the search, for example 30s, 10m or 2h (default: 1m).")
    private @Nullable String duration;

    @Option(names = "--seeds", paramLabel = "N", description = "Number of seeds to search, with no time limit.")
    private @Nullable Long seeds;

    @Option(names = "--first", defaultValue = "1", paramLabel = "N", description = "The first seed of a search (default: ${DEFAULT-VALUE}).")
    private long first;

    @Option(names = "--threads", paramLabel = "N", description = "Number of parallel runs in a search (default: one per processor).")
    private @Nullable Integer threads;

    @Option(names = "--transactions", defaultValue = "200", paramLabel = "N", description = "Number of transactions per run (default: ${DEFAULT-VALUE}).")
    private int transactions;

    @Option(names = "--first-transaction", defaultValue = "0", paramLabel = "N", description = "Number of the first transaction (default: ${DEFAULT-VALUE}).")
    private int firstTransaction;

    @Option(names = "--spread", paramLabel = "MILLIS", description = "Period of virtual time in which transactions start, in milliseconds (default: 300 per transaction).")
    private @Nullable Integer spreadMillis;

    @Option(names = "--nodes", defaultValue = "drawn", paramLabel = "drawn|alone|group", description = "Simulates a single node or a cluster, or lets the seed choose (default: ${DEFAULT-VALUE}).")
    private Topology nodes = Topology.DRAWN;

    @Option(names = "--workers", defaultValue = "drawn", paramLabel = "drawn|none|some", description = "Simulates direct calls or workers, or lets the seed choose. Workers crash, stall and are"
            + " partitioned like nodes (default: ${DEFAULT-VALUE}).")
    private Workers workers = Workers.DRAWN;

    @Option(names = "--without", defaultValue = "", paramLabel = "FAULTS", description = "Faults to disable. For example, LOSS,CRASH#0 disables all message loss and the first crash.")
    private String without = "";

    @Option(names = "--keep-going", description = "Counts all failing seeds instead of stopping at the first.")
    private boolean keepGoing;

    @Option(names = "--no-shrink", description = "Does not minimize a failing run.")
    private boolean noShrink;

    @Override
    public Integer call() throws IOException, InterruptedException {
        SimOptions options = options();
        if (seed != null) {
            refuse("--for", duration, "--seed");
            refuse("--seeds", seeds, "--seed");
            return runOne(seed, options);
        }
        if (trace != null) {
            throw wrong("--trace requires --seed");
        }
        return search(options);
    }

    private SimOptions options() {
        requireRange("--transactions", transactions, 1, MAX_TRANSACTIONS);
        requireRange("--first-transaction", firstTransaction, 0, MAX_TRANSACTIONS);
        if (spreadMillis != null) {
            requireRange("--spread", spreadMillis, 1, MAX_SPREAD_MILLIS);
        }
        SimOptions usual = SimOptions.swarm(transactions);
        ExcludedFaults leftOut;
        try {
            leftOut = ExcludedFaults.parse(without);
        } catch (IllegalArgumentException e) {
            throw wrong("--without=" + without + ": " + e.getMessage());
        }
        return new SimOptions(firstTransaction, transactions,
                spreadMillis == null ? usual.spreadMillis() : spreadMillis, nodes, workers, leftOut, 0, false);
    }

    private int runOne(long number, SimOptions options) throws IOException {
        PrintWriter out = out();
        try {
            SimReport report = Simulation.run(number, options.withTrace());
            tell(report.story(), out);
            out.println(inWords(report));
            return CommandLine.ExitCode.OK;
        } catch (Violation violation) {
            tell(violation.story(), out);
            out.println("broken: " + violation.getMessage());
            return EXIT_BROKEN;
        } finally {
            out.flush();
        }
    }

    private void tell(List<String> story, PrintWriter out) throws IOException {
        if (trace != null) {
            Files.write(trace, story);
        } else {
            story.forEach(out::println);
        }
    }

    private static String inWords(SimReport report) {
        List<String> faults = new ArrayList<>();
        for (Fault fault : Fault.values()) {
            int count = report.faults().get(fault.ordinal());
            if (count > 0) {
                faults.add(fault + " " + count);
            }
        }
        return String.format(Locale.ROOT, """
                seed %d kept every guarantee
                  nodes         %d
                  workers       %d, assigned %d calls: %d returned, %d abandoned
                  transactions  %d confirmed, %d cancelled, %d manually settled
                  virtual time  %.1f s
                  processes     %d terminated early, %d of them after disk faults; %d leader elections
                  log           %d entries, %d snapshots, %d of them installed on other nodes
                  calls         %d
                  faults        %d: %s""", report.seed(), report.nodes(), report.workers(),
                report.given(), report.handedBack(), report.givenUp(), report.confirmed(), report.cancelled(),
                report.settled(), report.virtualMillis() / 1_000.0, report.lives(), report.diskFailures(),
                report.elections(), report.entries(), report.snapshots(), report.installed(),
                report.calls(), report.struck(),
                String.join(", ", faults));
    }

    private int search(SimOptions options) throws InterruptedException {
        if (seeds != null) {
            refuse("--for", duration, "--seeds");
            if (seeds < 1) {
                throw wrong("--seeds=" + seeds + ", allowed: 1 or more");
            }
        }
        int runners = threads == null ? Runtime.getRuntime().availableProcessors() : threads;
        requireRange("--threads", runners, 1, MAX_THREADS);
        Duration limit = duration == null ? Duration.ofMinutes(1) : parse(duration);
        long began = System.nanoTime();
        long end = seeds == null ? began + limit.toNanos() : Long.MAX_VALUE;
        SeedSearch search = new SeedSearch(options, first, seeds == null ? Long.MAX_VALUE - first : seeds,
                () -> end == Long.MAX_VALUE || System.nanoTime() - end < 0, keepGoing);
        SeedSearch.Found found = searchWithProgress(search, runners, began);
        PrintWriter out = out();
        double seconds = (System.nanoTime() - began) / 1e9;
        out.printf(Locale.ROOT,
                "%s in %.1f s: %.0f virtual hours per CPU hour, %.1f transactions per virtual second%n",
                search.totals(), seconds, search.totals().virtualHours() * 3_600 / seconds / runners,
                search.totals().transactionsPerVirtualSecond());
        for (Fault fault : Fault.values()) {
            out.printf(Locale.ROOT, "  %-20s %,12d%n", fault, search.totals().of(fault));
        }
        out.println("row locks and resources:");
        for (ResourceCase occurred : ResourceCase.values()) {
            out.printf(Locale.ROOT, "  %-22s %,10d%n", occurred, search.totals().of(occurred));
        }
        out.println(found == null ? "no guarantee was broken" : "broken: " + found.violation().getMessage());
        if (keepGoing) {
            out.printf(Locale.ROOT, "broken in %d of %d seeds%s%n", search.totals().broken(), search.totals().seeds(),
                    found == null ? "" : ", the first is " + found.seed());
        }
        out.flush();
        if (found != null && !noShrink && !keepGoing) {
            shrink(found, options, out);
        }
        return found == null ? CommandLine.ExitCode.OK : EXIT_BROKEN;
    }

    private SeedSearch.@Nullable Found searchWithProgress(SeedSearch search, int runners, long began)
            throws InterruptedException {
        PrintWriter err = commandLine().getErr();
        Thread progress = Thread.ofVirtual().start(() -> {
            try {
                while (true) {
                    Thread.sleep(PROGRESS_MILLIS);
                    err.printf(Locale.ROOT, "  %4d s: %s%n", (System.nanoTime() - began) / 1_000_000_000,
                            search.totals());
                    err.flush();
                }
            } catch (InterruptedException e) {
                // The search has ended.
            }
        });
        try {
            return search.run(runners);
        } finally {
            progress.interrupt();
            progress.join();
        }
    }

    private void shrink(SeedSearch.Found found, SimOptions options, PrintWriter out) {
        Shrinker.Shrunk shrunk = Shrinker.shrink(smaller -> Simulation.run(found.seed(), smaller),
                options, found.violation(), SHRINK_RUNS, line -> {
                    out.println("  minimized: " + line);
                    out.flush();
                });
        SimOptions small = shrunk.options();
        out.println("after " + shrunk.runs() + " runs: " + shrunk.violation().getMessage());
        out.printf(Locale.ROOT,
                "reproduce with%n  ./holdfast sim --seed %d --nodes %s --workers %s --transactions %d"
                        + " --first-transaction %d --spread %d%s%n",
                found.seed(), small.topology().name().toLowerCase(Locale.ROOT),
                small.workers().name().toLowerCase(Locale.ROOT), small.transactions(),
                small.firstTransaction(), small.spreadMillis(),
                small.faultless().toString().isEmpty() ? "" : " --without " + small.faultless());
        out.flush();
    }

    private Duration parse(String text) {
        try {
            return Durations.parse("--for", text, MAX_DURATION);
        } catch (IllegalArgumentException e) {
            throw wrong(String.valueOf(e.getMessage()));
        }
    }

    private void refuse(String option, @Nullable Object value, String other) {
        if (value != null) {
            throw wrong(option + " and " + other + " are mutually exclusive");
        }
    }

    private void requireRange(String option, int value, int min, int max) {
        if (value < min || value > max) {
            throw wrong(option + "=" + value + ", allowed: " + min + " to " + max);
        }
    }

    private ParameterException wrong(String message) {
        return new ParameterException(commandLine(), message);
    }

    private PrintWriter out() {
        return commandLine().getOut();
    }

    private CommandLine commandLine() {
        return Objects.requireNonNull(spec, "picocli sets it before it runs anything").commandLine();
    }
}
