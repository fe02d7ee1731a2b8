package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.client.ServerOptions;
import io.holdfast.cli.client.TerminalText;
import io.holdfast.engine.StorageException;
import io.holdfast.node.backup.BackupException;
import io.holdfast.node.backup.StoppedBackup;
import io.holdfast.runtime.DataDirectory;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code holdfast store backup}: asks a running server for a backup and waits for it, or backs up a stopped server. */
@Command(name = "backup", description = {
        "Takes an online backup in the server's backup directory (server --backups).",
        "Waits until the backup is complete. Interrupting the command does not cancel the backup.",
        "With --data and --to, takes an offline backup of a server that has exited after SIGTERM."}, mixinStandardHelpOptions = true)
public final class BackupCommand implements Callable<Integer> {

    private static final int OK = 0;
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long TELL_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final DateTimeFormatter NOW = DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private ServerOptions server = new ServerOptions();

    @Option(names = "--name", paramLabel = "NAME", description = "Name of the backup in the server's backup directory (default: backup-TIMESTAMP).")
    private @Nullable String name;

    @ArgGroup(exclusive = false)
    private @Nullable Stopped stopped;

    /** The data of a stopped server and the directory for its backup. */
    private static final class Stopped {

        @Option(names = "--data", paramLabel = "DIR", required = true, description = "Data directory of a stopped server, for an offline backup.")
        private Path data = Path.of(DataDirectory.DEFAULT);

        @Option(names = "--to", paramLabel = "DIR", required = true, description = "Destination directory of an offline backup. It must not exist.")
        private Path to = Path.of("backup");

        @Option(names = "--quorum-lost", description = "Backs up a stopped cluster node with its whole log, to rebuild a cluster that has lost its quorum.")
        private boolean isQuorumLost;
    }

    @Override
    public Integer call() throws BackupException, ClientException, InterruptedException, StorageException {
        if (stopped != null) {
            return ofStopped(stopped);
        }
        String wanted = name == null ? "backup-" + NOW.format(Instant.now()) : name;
        PrintWriter out = Objects.requireNonNull(spec, "picocli sets the spec before it calls").commandLine().getOut();
        try (ServerClient client = server.open()) {
            JsonNode state = ask(client, wanted, true);
            long toldAt = System.nanoTime();
            while (state.path("state").asText().equals("running")) {
                if (System.nanoTime() - toldAt > TELL_NANOS) {
                    toldAt = System.nanoTime();
                    out.println("... " + state.path("copiedBytes").asLong() + " of " + state.path("bytes").asLong()
                            + " bytes");
                    out.flush();
                }
                LockSupport.parkNanos(POLL_NANOS);
                state = ask(client, wanted, false);
            }
            return end(state, out);
        }
    }

    private int ofStopped(Stopped where) throws BackupException, StorageException {
        CommandLine command = Objects.requireNonNull(spec, "picocli sets the spec before it calls").commandLine();
        if (name != null) {
            throw new ParameterException(command, "--name applies to online backups; use --to for a stopped server");
        }
        StoppedBackup taken = where.isQuorumLost
                ? StoppedBackup.ofSurvivor(where.data, where.to)
                : StoppedBackup.take(where.data, where.to);
        command.getOut().println("backup of everything up to entry " + taken.lastEntry() + " in "
                + where.to.toAbsolutePath().normalize() + ", " + taken.bytes() + " bytes");
        command.getOut().flush();
        return OK;
    }

    private int end(JsonNode state, PrintWriter out) throws BackupException {
        if (!state.path("state").asText().equals("done")) {
            throw new BackupException("the backup failed: " + TerminalText.oneLine(state.path("message").asText()));
        }
        out.println("backup of everything up to entry " + state.path("cut").asLong() + " in "
                + TerminalText.oneLine(state.path("directory").asText()) + ", " + state.path("bytes").asLong()
                + " bytes");
        out.flush();
        return OK;
    }

    private static JsonNode ask(ServerClient client, String wanted, boolean begin)
            throws BackupException, ClientException, InterruptedException {
        String path = "/api/v1/backups/" + ServerClient.encoded(wanted);
        if (begin) {
            return client.post(path, null);
        }
        try {
            return client.get(path);
        } catch (ClientException e) {
            if (!e.isNoAnswer()) {
                throw e;
            }
            throw new BackupException(
                    e.getMessage() + ". The result is unknown; the backup is complete if it contains the file "
                            + StoppedBackup.MANIFEST,
                    e);
        }
    }
}
