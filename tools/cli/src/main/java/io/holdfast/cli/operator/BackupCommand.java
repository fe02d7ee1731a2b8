package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.client.BaseCommand;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.Query;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.client.ServerOptions;
import io.holdfast.cli.output.Fields;
import io.holdfast.engine.StorageException;
import io.holdfast.node.backup.BackupException;
import io.holdfast.node.backup.StoppedBackup;
import io.holdfast.runtime.DataDirectory;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "backup", description = {
        "Takes an online backup in the server's backup directory (server --backups).",
        "Waits until the backup is complete. Interrupting the command does not cancel the backup.",
        "With --data and --to, takes an offline backup of a server that has exited after SIGTERM."})
public final class BackupCommand extends BaseCommand {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final int POLLS_PER_PROGRESS_LINE = 20;
    private static final DateTimeFormatter TIMESTAMP = DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    @Mixin
    private ServerOptions server = new ServerOptions();

    @Option(names = "--name", paramLabel = "NAME", description = "Name of the backup in the server's backup directory (default: backup-TIMESTAMP).")
    private @Nullable String name;

    @ArgGroup(exclusive = false)
    private @Nullable Offline offline;

    private static final class Offline {

        @Option(names = "--data", paramLabel = "DIR", required = true, description = "Data directory of a stopped server, for an offline backup.")
        private Path data = Path.of(DataDirectory.DEFAULT);

        @Option(names = "--to", paramLabel = "DIR", required = true, description = "Destination directory of an offline backup. It must not exist.")
        private Path to = Path.of("backup");

        @Option(names = "--quorum-lost", description = "Backs up a stopped cluster node with its whole log, to rebuild a cluster that has lost its quorum.")
        private boolean isQuorumLost;
    }

    @Override
    public Integer call() throws BackupException, ClientException, InterruptedException, StorageException {
        if (offline != null) {
            takeOffline(offline);
        } else {
            try (ServerClient client = server.open()) {
                takeOnline(client, name == null ? "backup-" + TIMESTAMP.format(Instant.now()) : name);
            }
        }
        return ExitCode.OK;
    }

    private void takeOffline(Offline where) throws BackupException, StorageException {
        if (name != null) {
            throw usage("--name applies to online backups; use --to for a stopped server");
        }
        StoppedBackup taken = where.isQuorumLost
                ? StoppedBackup.ofSurvivor(where.data, where.to)
                : StoppedBackup.take(where.data, where.to);
        printResult(taken.lastEntry(), where.to.toAbsolutePath().normalize().toString(), taken.bytes());
    }

    private void takeOnline(ServerClient client, String backup) throws ClientException, InterruptedException {
        String path = "/api/v1/backups/" + Query.encoded(backup);
        JsonNode status = client.post(path, null);
        for (int polls = 1; status.path("state").asText().equals("running"); polls++) {
            if (polls % POLLS_PER_PROGRESS_LINE == 0) {
                out().println(
                        "... " + status.path("copiedBytes").asLong() + " of " + status.path("bytes").asLong()
                                + " bytes");
            }
            Thread.sleep(POLL_INTERVAL);
            status = poll(client, path);
        }
        if (!status.path("state").asText().equals("done")) {
            throw new ClientException("the backup failed: " + Fields.text(status, "message"));
        }
        printResult(status.path("cut").asLong(), Fields.text(status, "directory"), status.path("bytes").asLong());
    }

    private static JsonNode poll(ServerClient client, String path) throws ClientException, InterruptedException {
        try {
            return client.get(path);
        } catch (ClientException e) {
            if (!e.isNoAnswer()) {
                throw e;
            }
            throw new ClientException(e.getMessage()
                    + ". The result is unknown; the backup is complete if it contains the file "
                    + StoppedBackup.MANIFEST,
                    e);
        }
    }

    private void printResult(long lastEntry, String directory, long bytes) {
        out().println("backup of everything up to entry " + lastEntry + " in " + directory + ", " + bytes + " bytes");
    }
}
