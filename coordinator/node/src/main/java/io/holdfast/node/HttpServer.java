package io.holdfast.node;

import com.linecorp.armeria.server.ServerBuilder;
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
import io.holdfast.delivery.ParticipantRouter;
import io.holdfast.delivery.branch.WorkflowSteps;
import io.holdfast.delivery.stream.StreamStatistics;
import io.holdfast.dtm.DtmAdapter;
import io.holdfast.engine.Coordinator;
import io.holdfast.ingress.api.NativeApi;
import io.holdfast.ingress.grpc.GrpcEndpoints;
import io.holdfast.ingress.grpc.HelloReplies;
import io.holdfast.ingress.grpc.WorkerService;
import io.holdfast.ingress.http.AccessFilter;
import io.holdfast.ingress.http.Entrance;
import io.holdfast.ingress.http.PayloadReads;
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
import io.holdfast.runtime.trace.Tracing;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.net.URI;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Connects the roles of a node to each other and to its {@link HttpPort}.
 * <p>
 * Life: {@link #start} opens the port, so that liveness probes get an answer while the log is read; {@link #serve} lets requests in;
 * {@link #drain} and {@link #close} end it. One thread drives it; what it serves is thread-safe.
 */
public final class HttpServer implements AutoCloseable {

    /** How long requests wait for a leader: the duration of an election, with a margin. */
    private static final long LEADER_WAIT_MILLIS = 4_000;

    private final ServerConfig config;
    private final ServerMetrics metrics;
    private final ParticipantRouter workers;
    private final Lifecycle lifecycle = new Lifecycle();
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
    private final HttpPort port;
    private final Admission admission;
    private final FlowControl flow;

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
        this.config = config;
        this.metrics = metrics;
        this.workers = workers;
        port = new HttpPort(config, lifecycle, metrics, tracing);
        ServerBuilder builder = port.builder();
        Entrance entrance = port.entrance();

        // Admission
        jwt = new JwtVerifier(settings, InstantSource.system());
        TokenUsage tokens = new TokenUsage(settings);
        Tenants tenants = new Tenants(settings, metrics.registry());
        flow = new FlowControl(settings, tenants.unfinished(), metrics.registry(), FlowClock.SYSTEM,
                config.token() != null);
        OverloadControl overload = new OverloadControl(config.queueDelayMillis(), workers.services()::queueName,
                metrics.registry(), FlowClock.SYSTEM);
        workers.reportQueuesTo(overload::sample);
        admission = new Admission(settings, tenants, flow, overload, workers::admitBranches);
        workers.follow(settings);

        // Ingress and admin
        NodeFeatures features = new NodeFeatures(config.token() != null, config.workers().isPaused(),
                config.seata() != null);
        monitoring = new Monitoring(lifecycle, metrics.registry(), settings, tokens, jwt, features);
        health = new HealthReporter(features, settings, monitoring, workers, tracing, metrics.registry());
        hellos = new HelloReplies(config.token(), () -> !settings.current().tenants().isEmpty());
        NativeApi api = new NativeApi(lifecycle, guard, config.limits().maxBranches(),
                new Consequences(new WorkflowSteps(workers.services())::mayBeWorkflow));
        bindProtocols(api, guard);
        bindReports(api, settings, tenants);

        // Backups, cluster and console
        backups = new BackupEndpoints(config);
        backups.bind(builder, entrance.traffic(), metrics);
        cluster.bind(builder, metrics);
        ClusterConfig group = config.cluster();
        X509TrustManager trust = group == null ? null : group.trust();
        members = new MemberEndpoints(config.token(), trust);
        members.bind(builder, entrance.traffic(), entrance.bodies(), metrics);
        if (config.seata() != null && group != null) {
            seataRelay.bind(builder);
        }
        SettingsCredentials credentials = settings.isConfigured()
                ? new SettingsCredentials(settings, jwt, tokens)
                : null;
        GuessLimit guesses = new GuessLimit(InstantSource.system());
        console = new ConsoleEndpoints(config, credentials, guesses);
        AccessPolicy policy = new AccessPolicy(config.token(), config.trusted(), config.tls() != null,
                ServerOperations.TABLE,
                credentials, console.bind(builder, metrics));

        forward = new ForwardToLeader(entrance.traffic(), entrance.bodies(), LEADER_WAIT_MILLIS, trust, policy);
        access = accessControl(policy, settings, audit);
        port.complete(new AccessFilter(access, guesses), forward);
        registerMetrics(audit);
    }

    private AccessControl accessControl(AccessPolicy policy, LiveSettings settings, AuditLog audit) {
        PayloadReads payloads = new PayloadReads(port.readers());
        AccessControl control = new AccessControl(policy, caller -> {
            Coordinator engine = lifecycle.coordinator();
            return engine == null ? null : admission.coordinatorOf(caller, payloads.bounded(engine, caller));
        }, audit, metrics.registry());
        // After the listeners of credentials and tenants, whose new state it reads.
        settings.onChange(changed -> control.refresh());
        jwt.onKeysChanged(control::refresh);
        return control;
    }

    /** What applications and workers call. */
    private void bindProtocols(NativeApi api, AddressGuard guard) {
        ServerBuilder builder = port.builder();
        Entrance entrance = port.entrance();
        BindableService dtm = new DtmAdapter(guard, config.limits().maxBranches(), config.dtmCalls().xaRepeatMillis(),
                config.dtmCalls().order(), config.snapshots().retention()).bind(builder, entrance);
        new RestEndpoints(entrance, api, config.workers().isPaused()).bind(builder);
        new GrpcEndpoints(entrance, api, workers, config.token(), hellos, config.maxRequestBytes()).bind(builder, dtm);
        new WorkerService(workers).bind(builder);
    }

    /** What operators and their tools read. */
    private void bindReports(NativeApi api, LiveSettings settings, Tenants tenants) {
        ServerBuilder builder = port.builder();
        Entrance entrance = port.entrance();
        new SettingsEndpoints(settings, config.token() != null).bind(builder, metrics);
        new OpsEndpoints(lifecycle, metrics).bind(builder);
        new MonitoringEndpoints(entrance, api, monitoring).bind(builder);
        new HealthReportEndpoint(entrance, health).bind(builder);
        new WorkerEndpoints(workers).bind(builder, metrics);
        new StepEndpoints(entrance, api, new WorkflowSteps(workers.services())).bind(builder);
        seataStatus.bind(builder, entrance);
        new TopicEndpoints().bind(builder, entrance);
        new TenantEndpoints(settings, tenants, flow).bind(builder, entrance);
    }

    private void registerMetrics(AuditLog audit) {
        metrics.gauge("holdfast.jwt.keys.age.seconds", jwt::keysAgeSeconds);
        metrics.counter("holdfast.audit.suppressed", audit, AuditLog::suppressed);
        metrics.gauge("holdfast.ready", () -> lifecycle.phase() == Lifecycle.Phase.READY ? 1 : 0);
        metrics.gauge("holdfast.leads", () -> lifecycle.leads() ? 1 : 0);
        metrics.counter("holdfast.healing.replayed", forward, ForwardToLeader::replayed);
        metrics.gauge("holdfast.workers", () -> workers.pool().workers().size());
        metrics.gauge("holdfast.workers.slots", () -> workers.pool().slots());
        metrics.gauge("holdfast.workers.calls", () -> workers.pool().taken());
        metrics.counter("holdfast.workers.calls.lost", workers.statistics(), StreamStatistics::lostCalls);
        metrics.counter("holdfast.workers.calls.handed.back", workers.statistics(), StreamStatistics::handedBack);
        metrics.counter("holdfast.workers.silent", workers.statistics(), StreamStatistics::silentWorkers);
    }

    /**
     * Opens the port. Until {@link #serve} it answers only health, metrics, ping and version.
     *
     * @throws IllegalStateException if the port cannot be bound; the message says which
     */
    public void start() {
        port.start();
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
        port.renewCertificate(newer);
        if (config.token() != null && newer.token() != null) {
            config.token().renew(newer.token());
            access.refresh();
        }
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
        return port.port();
    }

    /** The URL for clients, for example {@code http://127.0.0.1:36789}. */
    public String url() {
        return port.url();
    }

    HttpPort httpPort() {
        return port;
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

    /** Transfers the leadership, if this node leads, without losing a request. */
    void handOver(RunningEngine running) throws InterruptedException {
        forward.handOver(running::handOver);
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
        return port.entrance().traffic().drain(config.drainMillis());
    }

    /** Closes the port and all connections. Safe to call twice. */
    @Override
    public void close() {
        jwt.close();
        console.close();
        Runnable awaitClosed = port.stop();
        backups.close();
        health.close();
        monitoring.close();
        forward.close();
        awaitClosed.run();
    }
}
