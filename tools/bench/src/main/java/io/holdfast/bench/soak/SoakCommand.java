package io.holdfast.bench.soak;

import io.holdfast.bench.measure.Machine;
import io.holdfast.components.HoldfastServer;
import io.holdfast.components.WorkDirectory;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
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

/** {@code holdfast bench soak}: tests whether resource use grows over time. Exit code 1 if it does. */
@Command(name = "soak", mixinStandardHelpOptions = true, sortOptions = false, description = {
        "Runs a server under sustained load and checks that its disk usage stays bounded.",
        "Finished transactions are retained for one minute. The run fails if a request fails, if any of"
                + " 100 unfinished transactions is lost, or if the restart after a final SIGKILL takes 5 s or more."})
public final class SoakCommand implements Callable<Integer> {

    private static final int EXIT_FAILED = 1;
    private static final int MOST_MINUTES = 7 * 24 * 60;

    @Option(names = "--minutes", defaultValue = "30", paramLabel = "N", description = "Duration in minutes (default: ${DEFAULT-VALUE}).")
    private int minutes;

    @Option(names = "--rate", defaultValue = "2000", paramLabel = "N", description = "Transactions per second (default: ${DEFAULT-VALUE}).")
    private int rate;

    @Option(names = "--dir", defaultValue = ".", paramLabel = "DIR", description = "Directory on the disk to use (default: the working directory).")
    private Path directory = Path.of(".");

    @Option(names = "--csv", defaultValue = "./soak.csv", paramLabel = "FILE", description = "CSV file that receives a sample every 10 s (default: ${DEFAULT-VALUE}).")
    private Path csv = Path.of("soak.csv");

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    public Integer call() throws Exception {
        CommandLine commandLine = Objects.requireNonNull(spec, "picocli sets it before it calls").commandLine();
        require(minutes >= 1 && minutes <= MOST_MINUTES, "--minutes=" + minutes + ", allowed: 1 to " + MOST_MINUTES);
        require(rate >= 1 && rate <= 100_000, "--rate=" + rate + ", allowed: 1 to 100000");
        require(Files.isDirectory(directory) && Files.isWritable(directory),
                "--dir=" + directory + ", allowed: an existing, writable directory");
        require(!Files.isDirectory(csv) && Files.isWritable(csv.toAbsolutePath().getParent()),
                "--csv=" + csv + ", allowed: a file in an existing, writable directory");
        PrintWriter out = commandLine.getOut();
        try (WorkDirectory files = WorkDirectory.create(directory)) {
            Machine machine = Machine.of(files.directory());
            out.printf(Locale.ROOT, "disk: %s, %s; %d minutes at %,d transactions/s%n", machine.fileSystem(),
                    machine.mount(), minutes, rate);
            SoakVerdict verdict = new Soak(SoakPlan.of(minutes, rate), files, HoldfastServer.MAIN_CLASS, line -> {
                out.println("  soak: " + line);
                out.flush();
            }).run(csv);
            verdict.lines().forEach(out::println);
            out.println(verdict.isGood() ? "soak: ok" : "soak: FAILED");
            out.flush();
            return verdict.isGood() ? CommandLine.ExitCode.OK : EXIT_FAILED;
        }
    }

    private void require(boolean holds, String message) {
        if (!holds) {
            throw new ParameterException(Objects.requireNonNull(spec, "set").commandLine(), message);
        }
    }
}
