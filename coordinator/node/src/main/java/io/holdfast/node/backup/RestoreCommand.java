package io.holdfast.node.backup;

import io.holdfast.engine.StorageException;
import io.holdfast.node.data.VerifyReport;
import io.holdfast.runtime.DataDirectory;
import io.holdfast.runtime.process.OwnerOnly;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code holdfast store restore}. */
@Command(name = "restore", description = {"Verifies the checksums of a backup and restores it to a new data directory.",
        "Transactions and decisions that are newer than the backup are lost."}, mixinStandardHelpOptions = true)
public final class RestoreCommand implements Callable<Integer> {

    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = "--from", paramLabel = "DIR", required = true, description = "Directory of the backup to restore.")
    private Path from = Path.of(".");

    @Option(names = "--data", paramLabel = "DIR", defaultValue = DataDirectory.DEFAULT, description = "Target data directory; must be empty or not exist (default: ${DEFAULT-VALUE}).")
    private Path data = Path.of(DataDirectory.DEFAULT);

    @Option(names = "--cluster", description = "Restores the data directory of a cluster node. Restore the same backup on every node; the cluster bootstraps from it once all nodes have started.")
    private @Nullable Boolean cluster;

    @Option(names = "--group", description = "Alias of --cluster.")
    private @Nullable Boolean group;

    @Override
    public Integer call() throws BackupException, IOException, StorageException {
        PrintWriter out = commandLine().getOut();
        OwnerOnly.fromNowOn();
        new Restore(from.toAbsolutePath().normalize(), new DataDirectory(data.toAbsolutePath().normalize()),
                purpose(), new VerifyReport(out), line -> {
                    out.println(line);
                    out.flush();
                }).run();
        return 0;
    }

    RestorePurpose purpose() {
        if (cluster != null && group != null && !cluster.equals(group)) {
            throw new ParameterException(commandLine(),
                    "--cluster and its alias --group have different values; use only --cluster");
        }
        return Boolean.TRUE.equals(cluster == null ? group : cluster)
                ? RestorePurpose.GROUP
                : RestorePurpose.SINGLE_SERVER;
    }

    private CommandLine commandLine() {
        return Objects.requireNonNull(spec, "picocli sets the spec before it calls").commandLine();
    }
}
