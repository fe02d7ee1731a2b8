package io.holdfast.node;

import com.linecorp.armeria.common.util.BlockingTaskExecutor;
import com.linecorp.armeria.server.Route;
import com.linecorp.armeria.server.Server;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceConfig;
import io.grpc.BindableService;
import io.holdfast.admin.command.Consequences;
import io.holdfast.admin.health.HealthReporter;
import io.holdfast.admin.monitoring.Monitoring;
import io.holdfast.admin.monitoring.NodeFeatures;
import io.holdfast.admission.Admission;
import io.holdfast.admission.access.AccessControl;
import io.holdfast.admission.address.AddressGuard;
import io.holdfast.admission.audit.AuditLog;
import io.holdfast.admission.flow.FlowClock;
import io.holdfast.admission.flow.FlowControl;
import io.holdfast.admission.flow.OverloadControl;
import io.holdfast.admission.identity.JwtVerifier;
import io.holdfast.admission.identity.SettingsCredentials;
import io.holdfast.admission.identity.TokenUsage;
import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.admission.tenant.Tenants;
import io.holdfast.auth.AccessPolicy;
import io.holdfast.auth.GuessLimit;
import io.holdfast.auth.Principal;
import io.holdfast.config.ConfigException;
import io.holdfast.config.tls.ServerCertificate;
import io.holdfast.console.ConsoleFiles;
import io.holdfast.delivery.ParticipantRouter;
import io.holdfast.delivery.branch.WorkflowSteps;
import io.holdfast.dtm.DtmCallOrder;
import io.holdfast.dtm.DtmEndpoints;
import io.holdfast.dtm.DtmGidCase;
import io.holdfast.dtm.DtmWorkflowRefusals;
import io.holdfast.dtm.MigrationEndpoints;
import io.holdfast.engine.Coordinator;
import io.holdfast.ingress.api.NativeApi;
import io.holdfast.ingress.grpc.GrpcEndpoints;
import io.holdfast.ingress.grpc.HelloReplies;
import io.holdfast.ingress.grpc.WorkerService;
import io.holdfast.ingress.http.AccessFilter;
import io.holdfast.ingress.http.AuditFilter;
import io.holdfast.ingress.http.ClientMemory;
import io.holdfast.ingress.http.Connections;
import io.holdfast.ingress.http.ContentEncodingFilter;
import io.holdfast.ingress.http.DirectEndpoints;
import io.holdfast.ingress.http.DirectRequests;
import io.holdfast.ingress.http.Entrance;
import io.holdfast.ingress.http.ErrorAnswers;
import io.holdfast.ingress.http.InFlightRequests;
import io.holdfast.ingress.http.PayloadReads;
import io.holdfast.ingress.http.PortOwner;
import io.holdfast.ingress.http.RequestBodies;
import io.holdfast.ingress.http.RequestFilter;
import io.holdfast.ingress.http.RequestPipeline;
import io.holdfast.ingress.http.ServerMetrics;
import io.holdfast.ingress.http.ServerOperations;
import io.holdfast.ingress.rest.HealthReportEndpoint;
import io.holdfast.ingress.rest.MonitoringEndpoints;
import io.holdfast.ingress.rest.OpsEndpoints;
import io.holdfast.ingress.rest.RestEndpoints;
import io.holdfast.ingress.rest.SeataStatusEndpoint;
import io.holdfast.ingress.rest.SettingsEndpoints;
import io.holdfast.ingress.rest.StepEndpoints;
import io.holdfast.ingress.rest.TenantEndpoints;
import io.holdfast.ingress.rest.TopicEndpoints;
import io.holdfast.ingress.rest.WorkerEndpoints;
import io.holdfast.node.backup.BackupEndpoints;
import io.holdfast.node.backup.BackupSource;
import io.holdfast.node.cluster.ClusterEndpoints;
import io.holdfast.node.cluster.ClusterPart;
import io.holdfast.node.cluster.ClusterSurvey;
import io.holdfast.node.cluster.ForwardToLeader;
import io.holdfast.node.cluster.MemberEndpoints;
import io.holdfast.node.config.ClusterConfig;
import io.holdfast.node.config.ServerConfig;
import io.holdfast.node.console.ConsoleEndpoints;
import io.holdfast.node.engine.RunningEngine;
import io.holdfast.node.seata.RelayEndpoints;
import io.holdfast.runtime.Lifecycle;
import io.holdfast.runtime.process.OpenFiles;
import io.holdfast.runtime.trace.Tracing;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The listening half of a server.
 * <p>
 * Life: {@link #start} opens the port, so that liveness probes get an answer while the log is read; {@link #serve} lets requests in;
 * {@link #drain} and {@link #close} end it. One thread drives it; what it serves is thread-safe.
 */
public final class HttpServer implements AutoCloseable {

    /** Longer than the longest wait for a result, so that a request ends with our error message, not with the framework's. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(45);
    /**
     * Longer than clients and load balancers keep idle connections (up to ten minutes), so that they close them first: a request that is
     * sent while the server closes its connection is lost. {@link Connections} closes idle ones earlier when there are too many.
     */
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(650);
    /** Large enough to ignore an overlong header of a proxy instead of refusing the request. */
    private static final int MAX_HEADER_BYTES = 64 << 10;
    /** More than one per connection for a tenant, which gets half. Each takes some kilobytes for up to half a minute. */
    private static final int MAX_UNDER_WAY = 40_000;
    /** Limits the HTTP/2 streams of one connection; a unary Try or a watch holds one while its participant works. */
    private static final int MAX_STREAMS = 1_024;
    /** A slow line transfers a megabyte in less; a slower client must not hold memory any longer. */
    private static final long BODY_MILLIS = 20_000;
    /** Each may parse a large body into a tree of objects. */
    private static final int READERS = Math.max(2, Runtime.getRuntime().availableProcessors());
    /** How long requests wait for a leader: the duration of an election, with a margin. */
    private static final long LEADER_WAIT_MILLIS = 4_000;
    private static final long CLOSE_POLL_NANOS = 2_000_000;

    private final ServerConfig config;
    private final ServerMetrics metrics;
    private final ParticipantRouter workers;
    private final Lifecycle lifecycle = new Lifecycle();
    private final InFlightRequests traffic = new InFlightRequests(MAX_UNDER_WAY);
    private final Connections connections = new Connections(OpenFiles.ofThisProcess().connections());
    private final BackupEndpoints backups;
    private final ConsoleEndpoints console;
    private final JwtVerifier jwt;

    private final ClusterEndpoints cluster = new ClusterEndpoints();
    private final MemberEndpoints members;
    private final RelayEndpoints seataRelay = new RelayEndpoints();
    private final SeataStatusEndpoint seataStatus = new SeataStatusEndpoint();
    private final Monitoring monitoring;
    private final HealthReporter health;
    private final AccessControl access;
    private final ForwardToLeader forward;
    private final HelloReplies hellos;
    private final Server server;
    private final Admission admission;
    private final FlowControl flow;
    private @Nullable ServerCertificate certificate;

    /**
     * @param guard   is closed by the caller, as is {@code metrics}
     * @param workers accepts the workers that connect
     */
    public HttpServer(ServerConfig config, ServerMetrics metrics, AddressGuard guard, ParticipantRouter workers) {
        this(config, metrics, guard, workers, Tracing.DISABLED);
    }

    /** @param tracing is closed by the caller */
    public HttpServer(ServerConfig config, ServerMetrics metrics, AddressGuard guard, ParticipantRouter workers,
            Tracing tracing) {
        this(config, metrics, guard, workers, tracing, LiveSettings.NONE, new AuditLog(InstantSource.system()));
    }

    /** @param settings the settings that can change while the server runs */
    public HttpServer(ServerConfig config, ServerMetrics metrics, AddressGuard guard, ParticipantRouter workers,
            Tracing tracing, LiveSettings settings, AuditLog audit) {
        jwt = new JwtVerifier(settings, InstantSource.system());
        metrics.gauge("holdfast.jwt.keys.age.seconds", jwt::keysAgeSeconds);
        metrics.counter("holdfast.audit.suppressed", audit, AuditLog::suppressed);
        this.config = config;
        this.metrics = metrics;
        this.workers = workers;
        ErrorAnswers errors = new ErrorAnswers(config.maxRequestBytes());
        DtmWorkflowRefusals refusals = new DtmWorkflowRefusals(errors);
        BlockingTaskExecutor readers = BlockingTaskExecutor.builder().numThreads(READERS).build();
        ServerBuilder builder = Server.builder().meterRegistry(metrics.registry()).errorHandler(refusals)
                .maxRequestLength(config.maxRequestBytes())
                .requestTimeout(REQUEST_TIMEOUT).idleTimeout(IDLE_TIMEOUT).http1MaxHeaderSize(MAX_HEADER_BYTES)
                .http2MaxHeaderListSize(MAX_HEADER_BYTES)
                .disableServerHeader()
                .http2MaxStreamsPerConnection(MAX_STREAMS).blockingTaskExecutor(readers, true)
                // Client errors are answered to the client; logging them would fill the log.
                .unloggedExceptionsReportInterval(Duration.ZERO)
                // After our own drain no request is in progress; the framework would wait a second for idle connections.
                .gracefulShutdownTimeout(Duration.ZERO, Duration.ZERO);
        ServerConfig.Tls tls = config.tls();
        if (tls != null) {
            certificate = certificateOf(tls);
            builder.tlsProvider(certificate, ServerCertificate.CONFIG);
        }
        for (int port : ports(config)) {
            InetSocketAddress address = new InetSocketAddress(config.listenAddress(), port);
            builder.port(address, config.trusted().protocols(tls != null));
        }
        new SettingsEndpoints(settings, config.token() != null).bind(builder, metrics);
        new OpsEndpoints(lifecycle, metrics).bind(builder);
        RequestBodies bodies = new RequestBodies(BODY_MILLIS);
        ClientMemory memory = new ClientMemory(config.maxRequestBytes(), MAX_UNDER_WAY);
        Tenants tenants = new Tenants(settings, metrics.registry());
        flow = new FlowControl(settings, tenants.unfinished(), metrics.registry(), FlowClock.SYSTEM,
                config.token() != null);
        OverloadControl overload = new OverloadControl(config.queueDelayMillis(), workers.services()::queueName,
                metrics.registry(), FlowClock.SYSTEM);
        workers.reportQueuesTo(overload::sample);
        admission = new Admission(settings, tenants, flow, overload, workers::admitBranches);
        Entrance entrance = new Entrance(lifecycle, traffic, bodies, metrics, errors,
                new DirectEndpoints(), tracing);
        DtmCallOrder callOrder = new DtmCallOrder(config.dtmCalls().order());
        DtmGidCase gids = new DtmGidCase();
        BindableService dtm = new DtmEndpoints(entrance, guard, gids, config.limits().maxBranches(),
                config.dtmCalls().xaRepeatMillis(), callOrder)
                .bind(builder);
        new MigrationEndpoints(entrance, guard, gids, config.limits().maxBranches(), config.snapshots().retention(),
                callOrder).bind(builder);
        backups = new BackupEndpoints(config);
        backups.bind(builder, traffic, metrics);
        TokenUsage tokens = new TokenUsage(settings);
        NodeFeatures features = new NodeFeatures(config.token() != null, config.workers().isPaused(), config.seata() != null);
        monitoring = new Monitoring(lifecycle, metrics.registry(), settings, tokens, jwt, features);
        NativeApi api = new NativeApi(lifecycle, guard, config.limits().maxBranches(),
                new Consequences(new WorkflowSteps(workers.services())::mayBeWorkflow));
        new RestEndpoints(entrance, api, config.workers().isPaused()).bind(builder);
        hellos = new HelloReplies(config.token(), () -> !settings.current().tenants().isEmpty());
        new GrpcEndpoints(entrance, api, workers, config.token(), hellos, config.maxRequestBytes()).bind(builder, dtm);
        workers.follow(settings);
        new WorkerService(workers).bind(builder);
        new MonitoringEndpoints(entrance, api, monitoring).bind(builder);
        health = new HealthReporter(features, settings, monitoring, workers, tracing, metrics.registry());
        new HealthReportEndpoint(entrance, health).bind(builder);
        new WorkerEndpoints(workers).bind(builder, metrics);
        new StepEndpoints(entrance, api, new WorkflowSteps(workers.services())).bind(builder);
        cluster.bind(builder, metrics);
        ClusterConfig group = config.cluster();
        X509TrustManager trust = group == null ? null : group.trust();
        members = new MemberEndpoints(config.token(), trust);
        members.bind(builder, traffic, bodies, metrics);
        if (config.seata() != null && group != null) {
            seataRelay.bind(builder);
        }
        seataStatus.bind(builder, entrance);
        new TopicEndpoints().bind(builder, entrance);
        new TenantEndpoints(settings, tenants, flow).bind(builder, entrance);
        SettingsCredentials credentials = settings.isConfigured()
                ? new SettingsCredentials(settings, jwt, tokens)
                : null;
        GuessLimit guesses = new GuessLimit(InstantSource.system());
        console = new ConsoleEndpoints(config, credentials, guesses);
        AccessPolicy policy = new AccessPolicy(config.token(), config.trusted(), tls != null, ServerOperations.TABLE,
                credentials, console.bind(builder, metrics));
        PayloadReads payloads = new PayloadReads(readers);
        access = new AccessControl(policy, caller -> {
            Coordinator engine = lifecycle.coordinator();
            return engine == null ? null : admission.coordinatorOf(caller, payloads.bounded(engine, caller));
        }, audit, metrics.registry());
        // After the listeners of credentials and tenants, whose new state it reads.
        settings.onChange(changed -> access.refresh());
        jwt.onKeysChanged(access::refresh);
        forward = new ForwardToLeader(traffic, bodies, LEADER_WAIT_MILLIS, trust, policy);
        DirectRequests direct = new RequestPipeline(List.of(
                memory.refusals(),
                // Early, so that it also formats the rejections of the other filters.
                RequestFilter.forPath(DtmWorkflowRefusals.PATH, refusals),
                new AccessFilter(access, guesses),
                memory,
                connections,
                new ContentEncodingFilter(),
                forward,
                new AuditFilter())).install(builder, entrance, readers, IDLE_TIMEOUT);
        connections.bind(builder);
        memory.bind(builder);
        metrics.gauge("holdfast.ready", () -> lifecycle.phase() == Lifecycle.Phase.READY ? 1 : 0);
        metrics.gauge("holdfast.leads", () -> lifecycle.leads() ? 1 : 0);
        metrics.gauge("holdfast.http.inflight", traffic::inFlight);
        metrics.gauge("holdfast.http.connections", connections::count);
        metrics.gauge("holdfast.http.connections.limit", connections::most);
        metrics.counter("holdfast.http.direct", direct, DirectRequests::answered);
        metrics.counter("holdfast.http.connections.closed", connections, Connections::closed);
        metrics.counter("holdfast.http.connections.refused", connections, Connections::refused);
        metrics.gauge("holdfast.http.bodies.held.bytes", memory::bodyBytes);
        metrics.gauge("holdfast.http.responses.held.bytes", memory::responseBytes);
        metrics.gauge("holdfast.healing.replayed", forward::replayed);
        metrics.gauge("holdfast.workers", () -> workers.pool().workers().size());
        metrics.gauge("holdfast.workers.slots", () -> workers.pool().slots());
        metrics.gauge("holdfast.workers.calls", () -> workers.pool().taken());
        metrics.gauge("holdfast.workers.calls.lost", workers.statistics()::lostCalls);
        metrics.gauge("holdfast.workers.calls.handed.back", workers.statistics()::handedBack);
        metrics.gauge("holdfast.workers.silent", workers.statistics()::silentWorkers);
        this.server = builder.build();
    }

    /** The first one is that of {@link #port}. */
    private static int[] ports(ServerConfig config) {
        return config.dtmGrpcPort() == 0
                ? new int[]{config.port()}
                : new int[]{config.port(), config.dtmGrpcPort()};
    }

    /**
     * Opens the port. Until {@link #serve} it answers only health, metrics, ping and version.
     *
     * @throws IllegalStateException if the port cannot be bound; the message says which
     */
    public void start() {
        try {
            server.start().join();
        } catch (CompletionException e) {
            String owners = Arrays.stream(ports(config)).mapToObj(PortOwner::describe).collect(Collectors.joining());
            throw new IllegalStateException("cannot listen on " + config.listen() + " port "
                    + Arrays.stream(ports(config)).mapToObj(Integer::toString).collect(Collectors.joining(" and "))
                    + ": " + (e.getCause() == null ? e.getMessage() : e.getCause().getMessage()) + owners, e);
        }
    }

    /** Starts the monitoring API. Called before {@link #serve}. */
    public void monitor(RunningEngine engine) {
        health.start();
        ClusterPart part = engine.cluster();
        monitoring.start(new Monitoring.Sources(engine::figures, engine::callHistory,
                part == null ? null : new ClusterSurvey(part, config.token(), monitoring::node)));
    }

    /** Adds the clients of Seata to the status of this node. */
    public void monitorSeata(Supplier<Set<String>> applicationsWithoutAgent) {
        monitoring.watchSeata(applicationsWithoutAgent);
    }

    /** Allows backups. Called before {@link #serve}. */
    public void offerBackups(@Nullable BackupSource source) {
        if (source != null) {
            backups.offer(source);
        }
    }

    /**
     * Stores the console's sign-outs from now on, and exchanges them with the other nodes. Called before {@link #serve}.
     *
     * @param peers the addresses of the other nodes
     */
    public void keepSignOuts(Supplier<List<URI>> peers) {
        console.start(peers, access::refresh);
    }

    /** Makes this server a node of a group; null for none. Called before {@link #serve}. */
    public void join(@Nullable ClusterPart part) {
        if (part != null) {
            cluster.begin(part);
            members.begin(part);
            flow.follow(part.leadership());
            lifecycle.follow(part.leadership(), part.view()::serves);
            workers.belongTo(() -> part.group().get().isKnown() ? part.group().get().value().toString() : "");
            hellos.joinedClusterAs(part.config().node());
            forward.begin(part.config().node(), part.group(), part.leadership());
        }
    }

    /**
     * Replaces tokens and certificate by those of another configuration.
     *
     * @throws ConfigException if its certificate cannot be used; the old settings stay in force
     */
    public void renew(ServerConfig newer) {
        ServerConfig.Tls tls = newer.tls();
        if (certificate != null && tls != null) {
            try {
                certificate.renew(tls.certificate(), tls.key());
            } catch (IOException e) {
                throw new ConfigException(String.valueOf(e.getMessage()));
            }
        }
        if (config.token() != null && newer.token() != null) {
            config.token().renew(newer.token());
            access.refresh();
        }
    }

    private static ServerCertificate certificateOf(ServerConfig.Tls tls) {
        try {
            return new ServerCertificate(tls.certificate(), tls.key());
        } catch (IOException e) {
            throw new ConfigException(String.valueOf(e.getMessage()));
        }
    }

    /** Connections closed and requests refused since the start because the connection limit was reached. */
    public long crowded() {
        return connections.closed() + connections.refused();
    }

    /** Whether this server takes commands itself. */
    public boolean leads() {
        return lifecycle.leads();
    }

    /** Whether requests can be served: in a group this needs a leader. */
    public boolean hasLeader() {
        return lifecycle.hasLeader();
    }

    /** Lets requests in. */
    public void serve(Coordinator coordinator, MeterBinder meters) {
        meters.bindTo(metrics.registry());
        workers.recordFencesIn(coordinator);
        admission.start(coordinator);
        lifecycle.ready(coordinator);
    }

    /** The port in use, also if the configuration asks for any free port. */
    public int port() {
        // Not the framework's "local" port, which is missing for an address that is neither loopback nor the wildcard.
        return Objects.requireNonNull(server.activePort(), "not started").localAddress().getPort();
    }

    /** The engine as a caller sees it who does not come through this port. Called after {@link #serve}. */
    Coordinator coordinatorOf(Principal principal) {
        return Objects.requireNonNull(access.coordinatorOf(principal));
    }

    public SeataStatusEndpoint seataStatus() {
        return seataStatus;
    }

    RelayEndpoints seataRelay() {
        return seataRelay;
    }

    /** The routes of all endpoints. */
    List<Route> routes() {
        return server.serviceConfigs().stream().map(ServiceConfig::route).toList();
    }

    /** The URL for clients, for example {@code http://127.0.0.1:36789}. */
    public String url() {
        return url(config.listenAddress().getHostAddress());
    }

    /** The URL of the console. Browsers refuse to open a wildcard address. */
    String consoleUrl() {
        return (config.listenAddress().isAnyLocalAddress() ? url("localhost") : url()) + ConsoleFiles.PATH;
    }

    private String url(String host) {
        return (config.tls() == null ? "http://" : "https://") + (host.indexOf(':') < 0 ? host : "[" + host + "]")
                + ":" + port();
    }

    /**
     * Refuses every new request and waits for the answers to those in progress, at most {@link ServerConfig#drainMillis}. Decisions are
     * refused too: clients retry them after the next start, and deadlines do not advance in between, so that no hold is lost. Health and
     * metrics answer until the end.
     *
     * @return how many requests did not finish in time and were answered with an unknown outcome
     */
    public int drain() {
        lifecycle.drain();
        return traffic.drain(config.drainMillis());
    }

    /**
     * Closes the port and all connections. Safe to call twice.
     * <p>
     * It does not wait for the framework's threads, which linger for two seconds after everything is closed.
     */
    @Override
    public void close() {
        jwt.close();
        console.close();
        CompletableFuture<Void> stopped = server.stop();
        backups.close();
        health.close();
        monitoring.close();
        forward.close();
        while (!stopped.isDone() && !(server.activePorts().isEmpty() && server.numConnections() == 0)) {
            LockSupport.parkNanos(CLOSE_POLL_NANOS);
        }
    }
}
