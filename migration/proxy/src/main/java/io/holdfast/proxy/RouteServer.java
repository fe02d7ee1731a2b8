package io.holdfast.proxy;

import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import io.holdfast.discovery.NameUse;
import io.holdfast.migration.settings.EngineAccess;
import io.holdfast.migration.settings.Settings;
import io.holdfast.migration.web.ListenOptions;
import io.holdfast.migration.web.WebServer;
import io.holdfast.protocol.Answers;
import io.holdfast.protocol.CleanText;
import io.holdfast.router.Router;
import io.holdfast.router.internal.journal.Database;
import io.holdfast.router.internal.journal.Journal;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import javax.sql.DataSource;

/** Serves the proxy for dtm's clients, the routing API and the health checks on one port. */
public final class RouteServer implements AutoCloseable {

    static final int MAX_BODY_BYTES = 8 << 20;
    /** Begins the instance name in the journal entries of this process. */
    static final String INSTANCE_PREFIX = "route:";
    private static final int MAX_INSTANCE_CHARS = 64;

    private final Router<Void> router;
    private final Database database;
    private final DtmProxy proxy;
    private final RoutingApi api;
    private final WebServer server;
    private volatile Phase phase = Phase.STARTING;

    private enum Phase {
        STARTING, READY, DRAINING
    }

    /**
     * Starts to listen.
     *
     * @param engines the old one first
     * @param retired the names of engines that are gone permanently
     * @param nameUse whether the old engine is registered under the same service name
     * @param port    0 for any free one
     */
    public RouteServer(Settings settings, List<EngineAccess> engines, Set<String> retired, Supplier<NameUse> nameUse,
            DataSource pool,
            ListenOptions listen, int port) throws IOException, InterruptedException {
        String instance = CleanText.of(INSTANCE_PREFIX + ProcessHandle.current().pid() + "@"
                + Objects.requireNonNullElse(System.getenv("HOSTNAME"), "host"), MAX_INSTANCE_CHARS);
        router = router(settings, engines).journal(pool).instance(instance).open();
        database = new Database(pool);
        Journal journal = new Journal(database, settings.service(), instance);
        api = new RoutingApi(settings.service(), router, database, journal);
        proxy = new DtmProxy(settings, engines, retired, nameUse, database, journal);
        try {
            proxy.warmUp();
            server = new WebServer(listen, port, MAX_BODY_BYTES,
                    (path, request) -> ForwardedHeaders.response(serve(path, request)));
        } catch (IOException | InterruptedException | RuntimeException e) {
            release();
            throw e;
        }
    }

    private static Router.Builder<Void> router(Settings settings, List<EngineAccess> engines) {
        Router.Builder<Void> builder = Router.of(settings.service());
        for (EngineAccess engine : engines) {
            builder.upstream(engine.settings().name(), engine.settings().mode(), engine.engine(),
                    (nothing, attempt) -> {
                        throw new IllegalStateException("the caller executes the request");
                    });
        }
        String etcd = settings.rules();
        return etcd == null ? builder : builder.rules(etcd);
    }

    /** Returns the address on which it listens. */
    public String url() {
        return server.url();
    }

    private AggregatedHttpResponse serve(String path, AggregatedHttpRequest request) {
        return switch (path) {
            case "/health", "/health/live" -> health(HttpStatus.OK, "live");
            case "/health/ready" -> switch (phase) {
                case STARTING -> health(HttpStatus.SERVICE_UNAVAILABLE, "starting");
                case READY -> health(HttpStatus.OK, "ready");
                case DRAINING -> health(HttpStatus.SERVICE_UNAVAILABLE, "draining");
            };
            default -> path.startsWith("/api/") || path.startsWith(GrpcFrames.SERVICE)
                    ? proxy.serve(path, request)
                    : api.serve(path, request);
        };
    }

    /** Lets {@code /health/ready} succeed. Requests are served before that too. */
    public void markReady() {
        phase = Phase.READY;
    }

    private static AggregatedHttpResponse health(HttpStatus status, String state) {
        return Answers.json(status, Answers.object().put("status", state));
    }

    /**
     * Fails the readiness check, then stops accepting connections and waits for the requests in progress.
     *
     * @param delay how long to keep accepting connections, so that load balancers can react
     */
    public void drain(Duration delay) throws InterruptedException {
        phase = Phase.DRAINING;
        Thread.sleep(delay);
        server.drain();
    }

    @Override
    public void close() {
        server.close();
        release();
    }

    private void release() {
        proxy.close();
        router.close();
        database.close();
    }
}
