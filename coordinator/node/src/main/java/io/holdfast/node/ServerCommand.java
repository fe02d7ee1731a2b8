package io.holdfast.node;

import io.holdfast.admin.monitoring.Watch;
import io.holdfast.admission.address.AddressGuard;
import io.holdfast.admission.address.AllowList;
import io.holdfast.admission.address.NameResolver;
import io.holdfast.admission.audit.AuditLog;
import io.holdfast.admission.audit.AuditStore;
import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.admission.settings.SettingsReloader;
import io.holdfast.admission.settings.SettingsReloader.InvalidSettingsException;
import io.holdfast.config.ConfigException;
import io.holdfast.delivery.ParticipantRouter;
import io.holdfast.delivery.participant.HttpParticipants;
import io.holdfast.delivery.scaling.Autoscaler;
import io.holdfast.delivery.scaling.BranchMetrics;
import io.holdfast.discovery.Discovery;
import io.holdfast.discovery.DiscoveryOptions;
import io.holdfast.dtm.DtmCallbacks;
import io.holdfast.dtm.RepeatedXaCalls;
import io.holdfast.engine.StorageException;
import io.holdfast.ingress.http.ServerMetrics;
import io.holdfast.node.cluster.ClusterPart;
import io.holdfast.node.cluster.MissingSettingsGuard;
import io.holdfast.node.cluster.SettingsCatchUp;
import io.holdfast.node.config.ClusterConfig;
import io.holdfast.node.config.ConfigLoader;
import io.holdfast.node.config.SeataConfig;
import io.holdfast.node.config.ServerConfig;
import io.holdfast.node.config.Setting;
import io.holdfast.node.data.FirstStart;
import io.holdfast.node.data.RestoreMarker;
import io.holdfast.node.engine.RunningEngine;
import io.holdfast.node.seata.CopyGuard;
import io.holdfast.node.seata.RestoreGuard;
import io.holdfast.node.seata.SeataParticipants;
import io.holdfast.node.seata.SeataServer;
import io.holdfast.runtime.DataDirectory;
import io.holdfast.runtime.call.TraceContext;
import io.holdfast.runtime.process.OpenFiles;
import io.holdfast.runtime.process.OwnerOnly;
import io.holdfast.runtime.process.StandardStreams;
import io.holdfast.runtime.process.StopSignal;
import io.holdfast.runtime.process.Version;
import io.holdfast.runtime.trace.Tracing;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs a server until it is stopped. Exit codes: 0 stopped, 1 the engine or the port failed, 2 usage, 3 the machine lacks something. */
@Command(name = "server", description = "Runs a coordinator.", mixinStandardHelpOptions = true)
public final class ServerCommand implements Callable<Integer> {

    private static final Logger LOG = LoggerFactory.getLogger(ServerCommand.class);
    private static final int OK = 0;
    private static final int FAILED = 1;
    private static final int USAGE = 2;
    private static final int MACHINE_LACKS = 3;

    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = "--data", paramLabel = "DIR", description = "Data directory (default: ./data).")
    private @Nullable String data;

    @Option(names = "--port", paramLabel = "PORT", description = "API port; 0 selects a free port (default: 36789).")
    private @Nullable String port;

    @Option(names = "--listen", paramLabel = "ADDRESS", description = "Bind address (default: 127.0.0.1). A non-loopback address requires a token and TLS.")
    private @Nullable String listen;

    @Option(names = "--dtm-grpc-port", paramLabel = "PORT", description = "Additional API port for dtm clients, which expect gRPC on 36790 (default: none).")
    private @Nullable String dtmGrpcPort;

    @Option(names = "--seata", paramLabel = "PORT", description = "Port for Seata's clients, which expect 8091 (default: none).")
    private @Nullable String seataPort;

    @Option(names = "--seata-advertise", paramLabel = "IP:PORT", description = "Address at which Seata's clients reach this server (default: the bind address).")
    private @Nullable String seataAdvertise;

    @Option(names = "--seata-registry", paramLabel = "URL", description = "Nacos registry for Seata's clients, such as nacos://HOST:PORT. Alternatively, set "
            + SeataConfig.REGISTRY_VARIABLE + ".")
    private @Nullable String seataRegistry;

    @Option(names = "--seata-predecessors", paramLabel = "HOST:PORT", split = ",", description = "Seata servers that must have stopped before AT branches are accepted.")
    private @Nullable List<String> seataPredecessors;

    @Option(names = "--config", paramLabel = "FILE", description = "YAML configuration file. Command-line options take precedence.")
    private @Nullable Path config;

    @Option(names = "--allow", paramLabel = "HOST-OR-CIDR", split = ",", description = "Participant hosts and networks that the server may call (default: loopback).")
    private @Nullable List<String> allow;

    @Option(names = "--token-file", paramLabel = "FILE", description = "File containing the token that clients must send. Alternatively, set HOLDFAST_TOKEN.")
    private @Nullable String tokenFile;

    @Option(names = "--trust", paramLabel = "CIDR", split = ",", description = "Client networks that may run transactions without a token (default: none).")
    private @Nullable List<String> trust;

    @Option(names = "--trust-plaintext", description = "Lets trusted networks connect to a TLS port without TLS.")
    private boolean trustPlaintext;

    @Option(names = "--tls-cert", paramLabel = "FILE", description = "Server certificate chain in PEM format.")
    private @Nullable String tlsCertificate;

    @Option(names = "--tls-key", paramLabel = "FILE", description = "Server private key in PEM format (PKCS#8 or PKCS#1).")
    private @Nullable String tlsKey;

    @Option(names = "--settings", paramLabel = "SOURCE", description = "File or etcd://HOST:PORT[/KEY] with tenants, tokens, flow rules and the schedule.")
    private @Nullable String settingsSource;

    @Option(names = "--backups", paramLabel = "DIR", description = "Backup directory. Required for online backups.")
    private @Nullable String backups;

    @Option(names = "--insecure", description = "Allows binding to a non-loopback address without TLS.")
    private boolean insecure;

    @Option(names = "--node", paramLabel = "ID", description = "ID of this server in cluster.members.")
    private @Nullable String node;

    @Option(names = "--paused", description = "Suspends all participant calls.")
    private boolean paused;

    @Mixin
    private DiscoveryOptions registry = new DiscoveryOptions();

    @Option(names = "--discovery-endpoint", paramLabel = "HOST:PORT", description = DiscoveryOptions.ENDPOINT_HELP)
    private @Nullable String discoveryEndpoint;

    private final EngineStarter engine;
    private final Class<?> main;

    /** @param main has the command {@code worker}, which the server starts as a process if configured */
    public ServerCommand(EngineStarter engine, Class<?> main) {
        this.engine = engine;
        this.main = main;
    }

    @Override
    public Integer call() {
        StandardStreams.neverBlock();
        ServerConfig settings;
        try {
            settings = ConfigLoader.load(config, options());
        } catch (ConfigException e) {
            return complain(USAGE, e.getMessage());
        }
        OwnerOnly.fromNowOn();
        FirstStart first = new FirstStart(settings.data());
        // A node that has lost its store copies one from its cluster.
        boolean canRejoin = settings.cluster() != null && settings.cluster().members().size() > 1;
        if (first.isEmpty() && (settings.mustExist() ? !first.isPermitted() : !canRejoin && first.replacesAStore())) {
            return complain(MACHINE_LACKS, first.refusal());
        }
        try {
            Files.createDirectories(settings.data());
        } catch (IOException e) {
            return complain(MACHINE_LACKS, "the data directory " + settings.data() + " cannot be created (" + e
                    + "): specify another directory with --data");
        }
        if (!Files.isWritable(settings.data())) {
            return complain(MACHINE_LACKS, "the data directory " + settings.data()
                    + " is not writable: change its owner or specify another directory with --data");
        }
        if (first.isEmpty()) {
            LOG.atWarn().addKeyValue("data", settings.data().toAbsolutePath().normalize())
                    .log("creating a new, empty store: the data directory is empty");
        }
        return run(settings);
    }

    private Map<Setting, List<String>> options() {
        Map<Setting, List<String>> options = new EnumMap<>(Setting.class);
        put(options, Setting.DATA, data);
        put(options, Setting.SETTINGS, settingsSource);
        put(options, Setting.PORT, port);
        put(options, Setting.LISTEN, listen);
        put(options, Setting.DTM_GRPC_PORT, dtmGrpcPort);
        put(options, Setting.SEATA_PORT, seataPort);
        put(options, Setting.SEATA_ADVERTISE, seataAdvertise);
        put(options, Setting.SEATA_REGISTRY, seataRegistry());
        if (seataPredecessors != null) {
            options.put(Setting.SEATA_PREDECESSORS, seataPredecessors);
        }
        put(options, Setting.TLS_CERTIFICATE, tlsCertificate);
        put(options, Setting.TLS_KEY, tlsKey);
        put(options, Setting.BACKUP_DIRECTORY, backups);
        put(options, Setting.INSECURE, insecure ? "true" : null);
        put(options, Setting.PAUSED, paused ? "true" : null);
        put(options, Setting.CLUSTER_NODE, node);
        put(options, Setting.DISCOVERY_DRIVER, registry.driver());
        put(options, Setting.DISCOVERY_TARGET, registry.target());
        put(options, Setting.DISCOVERY_ENDPOINT, discoveryEndpoint);
        if (tokenFile == null) {
            put(options, Setting.TOKEN, System.getenv("HOLDFAST_TOKEN"));
        } else {
            put(options, Setting.TOKEN_FILE, tokenFile);
        }
        put(options, Setting.TRUSTED_PLAINTEXT, trustPlaintext ? "true" : null);
        if (trust != null) {
            options.put(Setting.TRUSTED_NETWORKS, trust);
        }
        if (allow != null) {
            options.put(Setting.ALLOW, allow);
        }
        return options;
    }

    private @Nullable String seataRegistry() {
        String variable = System.getenv(SeataConfig.REGISTRY_VARIABLE);
        return seataRegistry != null || variable == null || variable.isEmpty() ? seataRegistry : variable;
    }

    private static void put(Map<Setting, List<String>> options, Setting setting, @Nullable String value) {
        if (value != null) {
            options.put(setting, List.of(value));
        }
    }

    private int run(ServerConfig settings) {
        OpenFiles files = OpenFiles.ofThisProcess();
        if (files.allowed() < OpenFiles.LEAST) {
            return complain(MACHINE_LACKS,
                    "the open file limit is " + files.allowed() + ", but at least " + OpenFiles.LEAST + " is required ("
                            + OpenFiles.ENOUGH + " recommended): raise ulimit -n, or LimitNOFILE under systemd");
        }
        if (files.areFew()) {
            LOG.atWarn().addKeyValue("openFiles", files.allowed()).addKeyValue("connections", files.connections())
                    .addKeyValue("calls", files.calls())
                    .log("the open file limit is low, which restricts concurrent connections and calls:"
                            + " raise ulimit -n to " + OpenFiles.ENOUGH);
        }
        AuditLog audit = new AuditLog(InstantSource.system());
        try (StopSignal stop = new StopSignal();
                SettingsReloader reloader = SettingsReloader.start(settings.settings(), settings.data(),
                        settings.token() != null, audit, InstantSource.system());
                ServerMetrics metrics = new ServerMetrics();
                Tracing tracing = Tracing.from(System.getenv(), metrics.registry(), InstantSource.system());
                Discovery discovery = new Discovery(settings.discovery());
                AddressGuard guard = new AddressGuard(AllowList.parse(settings.allow()), NameResolver.SYSTEM,
                        discovery);
                HttpParticipants participants = new HttpParticipants(guard, metrics.registry())) {
            if (settings.seata() != null) {
                CopyGuard.requireOriginal(settings.data());
            }
            LiveSettings live = reloader.live();
            ParticipantRouter workers = new ParticipantRouter(participants, settings.workers().required());
            if (settings.workers().isPaused()) {
                workers.pause();
                LOG.warn(
                        "the server is paused: participant calls are suspended until it is restarted without --paused");
            }
            SeataParticipants resources = new SeataParticipants(workers);
            FutureTask<RunningEngine> starting = new FutureTask<>(
                    () -> engine.start(settings,
                            tracing.around(new DtmCallbacks(
                                    RepeatedXaCalls.around(resources, settings.dtmCalls().xaRepeatMillis())))));
            Thread.ofPlatform().name("holdfast-start").start(starting);
            try (HttpServer server = open(settings, metrics, guard, workers, tracing, live, audit, starting);
                    RunningEngine running = await(starting);
                    AuditStore _ = audit.keepIn(settings.data());
                    SettingsCatchUp catchUp = new SettingsCatchUp(reloader, running.cluster(), settings.token());
                    MissingSettingsGuard missingSettings = new MissingSettingsGuard(settings);
                    Autoscaler scaling = ScalingSetup.of(settings, server.url(), running, workers, main, live,
                            metrics.registry());
                    BranchMetrics branches = new BranchMetrics(workers, live, metrics.registry());
                    Watch watch = new Watch(new Watch.Sources(running::figures, metrics::refused, server::crowded,
                            server::leads, server::hasLeader,
                            running::silentMillis))) {
                server.offerBackups(running.backupSource());
                missingSettings.start(running.cluster());
                server.join(running.cluster());
                server.monitor(running);
                RestoreGuard restores = new RestoreGuard(running.coordinator(), running::figures,
                        new RestoreMarker(new DataDirectory(settings.data())));
                server.seataStatus().start(restores::isSuspended);
                catchUp.start();
                server.keepSignOuts(() -> peersOf(running.cluster()));
                server.serve(running.coordinator(), running.metrics());
                stop.onHangup(() -> {
                    reloader.refresh();
                    readAgain(settings, server);
                });
                try (SeataServer seata = openSeata(settings, server, running, restores, resources, tracing, metrics)) {
                    if (seata != null) {
                        server.monitorSeata(seata::applicationsWithoutAgent);
                    }
                    announce(settings, server);
                    watch.start();
                    branches.start(() -> running.figures().thenApply(figures -> figures.calls().branchBacklog()));
                    discovery.register(server::hasLeader);

                    if (scaling != null) {
                        scaling.start();
                    }
                    var unused = missingSettings.refusal().thenRun(stop::tell);
                    int exitCode = untilTold(stop, server, running, discovery, seata);
                    return missingSettings.refusal().isDone()
                            ? complain(USAGE, missingSettings.refusal().join())
                            : exitCode;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return OK;
        } catch (InvalidSettingsException e) {
            return complain(USAGE, e.getMessage());
        } catch (Exception e) {
            LOG.atError().setCause(e).log("the server failed");
            return complain(FAILED, e.getMessage() == null ? e.toString() : e.getMessage());
        }
    }

    private static @Nullable SeataServer openSeata(ServerConfig settings, HttpServer server, RunningEngine running,
            RestoreGuard restores, SeataParticipants resources, Tracing tracing, ServerMetrics metrics) {
        SeataConfig seata = settings.seata();
        return seata == null
                ? null
                : new SeataServer(settings, seata, new SeataServer.Host(running.coordinator(), restores,
                        caller -> tracing.forRequest(server.coordinatorOf(caller), TraceContext.NONE),
                        running.cluster(), resources, server.seataRelay(), metrics.registry()));
    }

    private static List<URI> peersOf(@Nullable ClusterPart cluster) {
        return cluster == null
                ? List.of()
                : cluster.members().all().stream().filter(member -> !member.id().equals(cluster.config().node()))
                        .map(ClusterConfig.Member::api).toList();
    }

    private void announce(ServerConfig settings, HttpServer server) {
        PrintWriter out = commandLine().getOut();
        out.println("holdfast " + Version.CURRENT + " listening on " + server.url() + " data="
                + settings.data().toAbsolutePath().normalize());
        if (settings.console().isEnabled()) {
            out.println("console: " + server.consoleUrl());
        }
        if (settings.seata() != null) {
            out.println("seata: " + settings.seata().advertised());
        }
        out.flush();
    }

    /** Reads replaced tokens and certificates. */
    private void readAgain(ServerConfig before, HttpServer server) {
        try {
            ServerConfig now = ConfigLoader.load(config, options());
            server.renew(now);
            LOG.info("SIGHUP: reloaded tokens and certificates");
            if (!before.differsInSecretsOnly(now)) {
                LOG.warn("SIGHUP: other changed settings require a restart");
            }
        } catch (RuntimeException e) {
            LOG.atError().addKeyValue("why", e.getMessage())
                    .log("SIGHUP: the new configuration is invalid: keeping the previous configuration");
        }
    }

    /**
     * Opens the port while the engine recovers. Both take seconds: the port because its classes are loaded, the engine because it may hold
     * a million transactions.
     */
    private static HttpServer open(ServerConfig settings, ServerMetrics metrics, AddressGuard guard,
            ParticipantRouter workers, Tracing tracing, LiveSettings live, AuditLog audit,
            FutureTask<RunningEngine> starting) {
        HttpServer server = null;
        try {
            server = new HttpServer(settings, metrics, guard, workers, tracing, live, audit);
            server.start();
            return server;
        } catch (RuntimeException e) {
            closeOnceStarted(starting, e);
            if (server != null) {
                server.close();
            }
            throw e;
        }
    }

    private static RunningEngine await(FutureTask<RunningEngine> starting) throws Exception {
        try {
            return starting.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }

    /** Releases the directory, as after any other stop. */
    private static void closeOnceStarted(FutureTask<RunningEngine> starting, Exception reason) {
        try {
            starting.get().close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | StorageException e) {
            reason.addSuppressed(e);
        }
    }

    /** Waits until the engine fails or the process is asked to stop. */
    private int untilTold(StopSignal stop, HttpServer server, RunningEngine running, Discovery discovery,
            @Nullable SeataServer seata)
            throws InterruptedException {
        var unused = running.failure().whenComplete((nothing, failure) -> {
            if (failure != null) {
                stop.tell();
            }
        });
        stop.await();
        String failure = failureOf(running);
        if (failure != null) {
            // The engine can acknowledge nothing any more, so there is no reason to wait.
            return complain(FAILED, "the engine failed: " + failure);
        }
        discovery.deregister();
        if (seata != null) {
            seata.deregister();
        }
        running.handOver();
        if (seata != null) {
            seata.drain();
        }
        LOG.info("stopping: new requests are rejected");
        // A request that waits for the end of a transaction needs the calls to participants, so the interfaces are drained before the
        // engine.
        int unanswered = server.drain();
        if (unanswered > 0) {
            LOG.atWarn().addKeyValue("requests", unanswered)
                    .log("stopping with requests still in progress: the drain timeout has expired");
        }
        running.drain();
        server.close();
        return OK;
    }

    private static @Nullable String failureOf(RunningEngine running) throws InterruptedException {
        if (!running.failure().isCompletedExceptionally()) {
            return null;
        }
        try {
            running.failure().get();
            return null;
        } catch (ExecutionException e) {
            return String.valueOf(e.getCause());
        }
    }

    private int complain(int exitCode, @Nullable String message) {
        PrintWriter err = commandLine().getErr();
        err.println("holdfast server: " + message);
        err.flush();
        return exitCode;
    }

    private CommandLine commandLine() {
        return Objects.requireNonNull(spec, "picocli sets the spec before it calls").commandLine();
    }
}
