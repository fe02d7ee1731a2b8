package io.holdfast.node.backup;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.Route;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.holdfast.api.ErrorCode;
import io.holdfast.ingress.http.InFlightRequests;
import io.holdfast.ingress.http.ServerMetrics;
import io.holdfast.node.config.ServerConfig;
import io.holdfast.protocol.Answers;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * {@code POST /api/v1/backups/NAME} begins a backup, {@code GET} shows its progress. The caller chooses the name only; the server's
 * configuration sets the directory.
 */
public final class BackupEndpoints implements AutoCloseable {

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,99}");
    private static final String ALLOWED_NAME = "1 to 100 characters from A-Z a-z 0-9 . _ -, starting with a letter or digit and not ending with "
            + Backup.INCOMPLETE;

    private final ServerConfig config;
    private volatile @Nullable Backups backups;

    public BackupEndpoints(ServerConfig config) {
        this.config = config;
    }

    public void bind(ServerBuilder server, InFlightRequests traffic, ServerMetrics metrics) {
        server.service(Route.builder().path("/api/v1/backups/{name}").methods(HttpMethod.POST).build(),
                metrics.measured("backup_begin", (context, request) -> onWorker(context, this::begin))
                        .decorate(traffic));
        server.service(Route.builder().path("/api/v1/backups/{name}").methods(HttpMethod.GET).build(),
                metrics.measured("backup_state", (context, request) -> onWorker(context, this::state))
                        .decorate(traffic));
    }

    /** Allows backups, if a directory for them is configured. */
    public void offer(BackupSource source) {
        Path directory = config.backups();
        if (directory != null) {
            backups = new Backups(directory.toAbsolutePath().normalize(), source, config.data(), config.snapshots()
                    .minFreeBytes());
        }
    }

    private static HttpResponse onWorker(ServiceRequestContext context,
            Function<String, AggregatedHttpResponse> handler) {
        String name = String.valueOf(context.pathParam("name"));
        return HttpResponse.of(CompletableFuture.supplyAsync(() -> handler.apply(name).toHttpResponse(),
                context.blockingTaskExecutor()));
    }

    private AggregatedHttpResponse begin(String name) {
        Backups to = backups;
        if (config.backups() == null) {
            return Answers.error(HttpStatus.CONFLICT, "backups_off",
                    "no backup directory is configured: start the server with --backups DIR, or set backup.directory",
                    null);
        }
        if (to == null) {
            return Answers.error(HttpStatus.SERVICE_UNAVAILABLE, "starting",
                    "the server is still replaying its log: try again later",
                    null);
        }
        if (!NAME.matcher(name).matches() || name.endsWith(Backup.INCOMPLETE)) {
            return Answers.error(ErrorCode.INVALID, "invalid backup name", ALLOWED_NAME);
        }
        try {
            Backup begun = to.begin(name);
            return begun == null
                    ? Answers.error(HttpStatus.CONFLICT, "backup_exists", "backup " + name + " already exists",
                            null)
                    : answer(HttpStatus.ACCEPTED, begun);
        } catch (BackupException e) {
            return Answers.error(HttpStatus.CONFLICT, "backup_refused", String.valueOf(e.getMessage()), null);
        }
    }

    private AggregatedHttpResponse state(String name) {
        Backups from = backups;
        Backup found = from == null ? null : from.find(name);
        return found == null
                ? Answers.error(ErrorCode.NOT_FOUND,
                        "no status for this backup: only the most recent backup since the server started is tracked",
                        null)
                : answer(HttpStatus.OK, found);
    }

    private static AggregatedHttpResponse answer(HttpStatus status, Backup backup) {
        return Answers.json(status, Answers.object().put("state", backup.phase().name().toLowerCase(Locale.ROOT))
                .put("directory", backup.directory().toString()).put("cut", backup.snapshot())
                .put("bytes", backup.bytes()).put("copiedBytes", backup.copiedBytes())
                .put("message", backup.failure()));
    }

    @Override
    public void close() {
        Backups open = backups;
        if (open != null) {
            open.close();
        }
    }
}
