package io.holdfast.examples.demo;

import io.holdfast.components.MissingProgramException;
import io.holdfast.components.WorkDirectory;
import io.holdfast.examples.fault.PlantedBug;
import io.holdfast.examples.market.OrderMode;
import io.lettuce.core.RedisException;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code holdfast demo}: a shop with faults and kills, and an independent verifier at the end. */
@Command(name = "demo", mixinStandardHelpOptions = true, sortOptions = false, description = {
        "Runs an online shop under injected faults and crashes, then verifies its data.",
        "Places orders across four services while it injects faults and kills the coordinator and the"
                + " gateway. Then queries the databases for lost, duplicated or incomplete orders. Exit codes: 0"
                + " passed, 1 verification or the run failed, 2 invalid usage, 3 missing prerequisite."})
public final class DemoCommand implements Callable<Integer> {
    private static final int EXIT_FAILED = 1;
    private static final int EXIT_LACKING = 3;
    /** The exit code that a shell shows after Ctrl-C. */
    private static final int EXIT_INTERRUPTED = 130;
    private static final long HIGHEST_RANDOM_SEED = 1_000_000_000L;

    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = "--seconds", defaultValue = "60", paramLabel = "N", description = "Duration of the load in seconds (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(names = "--rate", paramLabel = "N", description = "Orders per second (default: a rate that this machine sustains, at most "
            + AutomaticRate.MAX_RATE + ").")
    private @Nullable Integer rate;

    @Option(names = "--seed", paramLabel = "N", description = "Seed for orders, faults and kills (default: a random seed, which is printed).")
    private @Nullable Long seed;

    @Option(names = "--faults", defaultValue = "on", paramLabel = "on|off", description = "Injects faults (default: ${DEFAULT-VALUE}).")
    private String faults = "on";

    @Option(names = "--kills", defaultValue = "3", paramLabel = "N", description = "Number of times to kill the coordinator (default: ${DEFAULT-VALUE}).")
    private int kills;

    @Option(names = "--nodes", defaultValue = "1", paramLabel = "N", description = "Number of coordinator nodes: 1, 3 or 5 (default: ${DEFAULT-VALUE}).")
    private int nodes = 1;

    @Option(names = "--workers", defaultValue = "0", paramLabel = "N", description = "Number of workers. With 0, the coordinator calls participants directly (default: ${DEFAULT-VALUE}).")
    private int workers;

    @Option(names = "--local-workers", defaultValue = "0", paramLabel = "N", description = "Lets each node run 1 to N workers of its own, depending on load and schedule (default: none).")
    private int localWorkers;

    @Option(names = "--components", defaultValue = "embedded", paramLabel = "embedded|real", description = "'embedded' uses the bundled PostgreSQL; 'real' uses the locally installed MariaDB, PostgreSQL,"
            + " Redis and Python (default: ${DEFAULT-VALUE}).")
    private String components = "embedded";

    @Option(names = "--kinds", defaultValue = "tcc,saga", paramLabel = "LIST", description = "Kinds of orders, separated by commas: tcc, saga, or mixed, a Saga whose stock step is a"
            + " TCC (default: ${DEFAULT-VALUE}).")
    private String kinds = "tcc,saga";

    @Option(names = "--tenants", defaultValue = "0", paramLabel = "N", description = "Number of tenants, each with its own token, schema and SQL user (default: ${DEFAULT-VALUE}).")
    private int tenants;

    @Option(names = "--move", description = "Gradually migrates traffic from an old engine during the run. By default, the old engine is a"
            + " second Holdfast server accessed through dtm's API.")
    private boolean move;

    @Option(names = "--old", paramLabel = "URL", description = "URL of a running dtm server to use as the old engine with --move.")
    private @Nullable URI old;

    @Option(names = "--report", defaultValue = "./report.json", paramLabel = "FILE", description = "Path of the JSON report (default: ${DEFAULT-VALUE}).")
    private Path report = Path.of("report.json");

    @Option(names = "--keep", description = "After a run that passes, keeps the shop and the console running until Ctrl-C, with one stuck order"
            + " to repair.")
    private boolean keep;

    @Option(names = "--keep-logs", description = "Saves the logs and the client journal next to the report, even if the run passes.")
    private boolean keepLogs;

    @Option(names = "--plant", hidden = true, defaultValue = "none", paramLabel = "BUG", description = "Injects a deliberate bug.")
    private String plant = "none";

    @Override
    public Integer call() throws InterruptedException {
        DemoSettings settings = settings();
        PrintWriter errors = commandLine().getErr();
        try {
            return run(settings, commandLine().getOut());
        } catch (MissingProgramException e) {
            errors.println(e.getMessage());
            return EXIT_LACKING;
        } catch (IOException | SQLException | RedisException | IllegalStateException e) {
            errors.println("The demo failed: " + (e.getMessage() == null ? e : e.getMessage()) + " (seed "
                    + settings.seed() + ")");
            return EXIT_FAILED;
        }
    }

    private int run(DemoSettings settings, PrintWriter out)
            throws IOException, SQLException, MissingProgramException, InterruptedException {
        WorkDirectory.sweepOrphans();
        // Deletes an old report, so that the file always belongs to this run, even without a result.
        Files.deleteIfExists(settings.report());
        try (WorkDirectory directory = WorkDirectory.create()) {
            try {
                Report result = new Demo(settings, out).run(directory, finished -> publish(finished, directory, out));
                return result.isOk() ? CommandLine.ExitCode.OK : EXIT_FAILED;
            } catch (IOException | SQLException | RedisException | IllegalStateException e) {
                if (directory.isInterrupted()) {
                    return EXIT_INTERRUPTED;
                }
                out.println("evidence " + directory.saveEvidence(evidenceOf(settings.report())));
                out.flush();
                throw e;
            }
        }
    }

    private void publish(Report result, WorkDirectory directory, PrintWriter out) throws IOException {
        result.print(out);
        result.write(report);
        out.println("report   " + report.toAbsolutePath().normalize());
        if (keepLogs || !result.isOk()) {
            out.println("evidence " + directory.saveEvidence(evidenceOf(report)));
        }
        out.flush();
    }

    private static Path evidenceOf(Path report) {
        return report.toAbsolutePath().normalize().resolveSibling(report.getFileName() + ".evidence");
    }

    private DemoSettings settings() {
        long chosenSeed = seed == null ? ThreadLocalRandom.current().nextLong(HIGHEST_RANDOM_SEED) : seed;
        Path parent = report.toAbsolutePath().getParent();
        if (Files.isDirectory(report) || parent == null || !Files.isDirectory(parent) || !Files.isWritable(parent)) {
            throw new ParameterException(commandLine(),
                    "--report=" + report + ", allowed: a file in an existing, writable directory");
        }
        try {
            return new DemoSettings(seconds, rate == null ? AutomaticRate.MAX_RATE : rate, chosenSeed,
                    choose("--faults", faults, "on", "off").equals("on"),
                    kills, nodes, workers,
                    choose("--components", components, "embedded", "real").equals("real")
                            ? Components.REAL
                            : Components.EMBEDDED,
                    report, PlantedBug.ofOption(choose("--plant", plant, PlantedBug.optionNames())),
                    move || old != null, old, kinds(), tenants, rate == null, keep, localWorkers);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(commandLine(), String.valueOf(e.getMessage()), e);
        }
    }

    private List<OrderMode> kinds() {
        return Stream.of(kinds.split(",", -1)).map(kind -> choose("--kinds", kind, "tcc", "saga", "mixed"))
                .map(kind -> OrderMode.valueOf(kind.toUpperCase(Locale.ROOT))).distinct().sorted().toList();
    }

    private String choose(String option, String value, String... allowed) {
        if (!List.of(allowed).contains(value)) {
            throw new ParameterException(commandLine(),
                    option + "=" + value + ", allowed: " + String.join(", ", allowed));
        }
        return value;
    }

    private CommandLine commandLine() {
        return Objects.requireNonNull(spec, "picocli sets it before it calls").commandLine();
    }
}
