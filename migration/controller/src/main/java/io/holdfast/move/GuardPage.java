package io.holdfast.move;

import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.ResponseHeaders;
import io.holdfast.console.ConsoleFiles;
import io.holdfast.migration.MigrationOptions;
import io.holdfast.migration.json.JsonCodec;
import io.holdfast.migration.web.ListenOptions;
import io.holdfast.migration.web.WebServer;
import io.holdfast.move.data.OpenRow;
import io.holdfast.move.etcd.EtcdStatus;
import io.holdfast.router.journal.JournalException;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** What the guard sees, as a page, as JSON and as metrics. It changes nothing. */
final class GuardPage implements AutoCloseable {

    private static final List<String> PATHS = List.of("/", "/status.json", "/metrics");
    private static final String MIGRATION_PAGE = "migration.html";
    private static final int PROBLEMS = 50;
    private static final int MOST_BYTES = 1_024;

    private final Guard guard;
    private final Context context;
    private final ConsoleFiles console = new ConsoleFiles();
    private final WebServer server;

    GuardPage(Guard guard, Context context, ListenOptions listen, int port) throws IOException {
        this.guard = guard;
        this.context = context;
        server = new WebServer(listen, port, MOST_BYTES, this::serve);
    }

    String url() {
        return server.url() + "/";
    }

    String consoleUrl() {
        return server.url() + ConsoleFiles.PATH + MIGRATION_PAGE;
    }

    private HttpResponse serve(String path, AggregatedHttpRequest request) {
        boolean isRead = request.method() == HttpMethod.GET || request.method() == HttpMethod.HEAD;
        if (!isRead) {
            return text(405, "allowed: GET, HEAD");
        }
        if (!ConsoleFiles.covers(path)) {
            return status(path);
        }
        // The console's other pages need the API of a coordinator.
        return path.equals(ConsoleFiles.PATH) || path.equals(ConsoleFiles.PATH + "index.html")
                ? HttpResponse.ofRedirect(HttpStatus.FOUND, MIGRATION_PAGE)
                : console.serve(path, request.headers());
    }

    private HttpResponse status(String path) {
        if (!PATHS.contains(path)) {
            return text(404, "allowed: " + String.join(", ", PATHS) + ", " + ConsoleFiles.PATH);
        }
        Situation now = guard.latest();
        if (now == null) {
            return text(503, "no recent gate evaluation is available. " + MigrationOptions.clean(guard.problem()));
        }
        try {
            return show(path, now);
        } catch (JournalException e) {
            return text(503, MigrationOptions.clean(String.valueOf(e.getMessage())));
        }
    }

    private static HttpResponse response(int status, String type, String text) {
        HttpData body = HttpData.ofUtf8(text);
        return HttpResponse.of(ResponseHeaders.builder(status).add("content-type", type)
                .add("content-security-policy", "default-src 'none'; style-src 'unsafe-inline'")
                .contentLength(body.length()).build(), body);
    }

    private static HttpResponse text(int status, String text) {
        return response(status, "text/plain; charset=utf-8", text);
    }

    private HttpResponse show(String path, Situation now) {
        return switch (path) {
            case "/status.json" ->
                response(200, "application/json", JsonCodec.write(
                        new StatusCommand.Status(StatusDocument.of(now, problems()), guard.etcd().orElse(null),
                                context.isFinished(), List.of(), new ClosedGates(context).current().orElse(""),
                                List.of())));
            case "/metrics" -> response(200, "text/plain; version=0.0.4; charset=utf-8", MigrationMetrics.scrape(now));
            default -> response(200, "text/html; charset=utf-8", page(now));
        };
    }

    private List<OpenRow> problems() {
        return context.evidence().problems(PROBLEMS);
    }

    private String page(Situation now) {
        StringBuilder text = new StringBuilder();
        Stream.concat(StatusText.lines(now, problems(), context.isFinished()).stream(),
                Stream.concat(new ClosedGates(context).current().map(report -> "  ! " + report).stream(),
                        guard.etcd().map(EtcdStatus::line).stream()))
                .forEach(line -> text.append(escaped(MigrationOptions.clean(line))).append('\n'));
        return """
                <!doctype html><html lang="en"><meta charset="utf-8"><meta http-equiv="refresh" content="5">
                <title>%s: %s</title><style>body{font:15px/1.6 ui-monospace,monospace;margin:2em;color-scheme:light dark}</style>
                <p><a href="console/">Open in the console</a></p><pre>%s</pre></html>
                """
                .formatted(escaped(now.settings().service()), now.step() == null ? "back" : now.step(), text);
    }

    private static String escaped(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;").replace("\"", "&quot;");
    }

    @Override
    public void close() {
        server.close();
    }
}
