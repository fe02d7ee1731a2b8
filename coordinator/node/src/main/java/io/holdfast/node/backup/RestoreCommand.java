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
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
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
    private boolean cluster;

    @Override
    public Integer call() throws BackupException, IOException, StorageException {
        PrintWriter out = Objects.requireNonNull(spec, "picocli sets the spec before it calls").commandLine().getOut();
        OwnerOnly.fromNowOn();
        new Restore(from.toAbsolutePath().normalize(), new DataDirectory(data.toAbsolutePath().normalize()),
                cluster ? RestorePurpose.GROUP : RestorePurpose.SINGLE_SERVER, new VerifyReport(out), line -> {
                    out.println(line);
                    out.flush();
                }).run();
        return 0;
    }
}
