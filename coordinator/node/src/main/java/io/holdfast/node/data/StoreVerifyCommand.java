package io.holdfast.node.data;

import io.holdfast.engine.StorageException;
import io.holdfast.node.cluster.Foundation;
import io.holdfast.node.cluster.FoundationFile;
import io.holdfast.runtime.DataDirectory;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code holdfast store verify}. Exit codes: 0 all is well, 1 something is damaged, 3 a server uses the directory. */
@Command(name = "verify", description = {
        "Verifies all checksums and the consistency of the log and the store without modifying them.",
        "The server must be stopped. The data directory is locked during verification."}, mixinStandardHelpOptions = true, exitCodeListHeading = "%nExit codes:%n", exitCodeList = {
                "0:no damage found", "1:data is damaged or unreadable", "2:usage error",
                "3:the directory is in use by a server"})
public final class StoreVerifyCommand implements Callable<Integer> {

    private static final int OK = 0;
    private static final int FAILED = 1;
    private static final int IN_USE = 3;

    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = "--data", paramLabel = "DIR", defaultValue = DataDirectory.DEFAULT, description = "Data directory of the server (default: ${DEFAULT-VALUE}).")
    private Path data = Path.of(DataDirectory.DEFAULT);

    @Override
    public Integer call() throws StorageException {
        var commandLine = Objects.requireNonNull(spec, "picocli sets the spec before it calls").commandLine();
        PrintWriter out = commandLine.getOut();
        DataDirectory directory = new DataDirectory(data);
        Foundation foundation = new FoundationFile(data).unused();
        if (foundation == null) {
            directory.requireLogAndStore();
        } else {
            directory.requireStore();
        }
        VerifyReport report = new VerifyReport(out);
        try {
            Verification verification = new Verification(directory, report);
            if (foundation == null) {
                verification.run();
            } else {
                verification.runWithoutLog(foundation);
            }
        } catch (StorageException e) {
            commandLine.getErr().println("holdfast store verify: " + e.getMessage());
            return e.kind() == StorageException.Kind.LOCKED ? IN_USE : FAILED;
        } finally {
            out.flush();
        }
        return report.end() ? OK : FAILED;
    }
}
