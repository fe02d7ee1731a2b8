package io.holdfast.node;

import io.holdfast.admin.monitoring.Watch;
import io.holdfast.admission.address.AddressGuard;
import io.holdfast.admission.address.AllowList;
import io.holdfast.admission.address.NameResolver;
import io.holdfast.admission.audit.AuditLog;
import io.holdfast.admission.audit.AuditStore;
import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.admission.settings.SettingsReloader;
import io.holdfast.delivery.ParticipantRouter;
import io.holdfast.delivery.participant.HttpParticipants;
import io.holdfast.delivery.scaling.Autoscaler;
import io.holdfast.delivery.scaling.BranchMetrics;
import io.holdfast.discovery.Discovery;
import io.holdfast.dtm.DtmCallbacks;
import io.holdfast.dtm.RepeatedXaCalls;
import io.holdfast.engine.StorageException;
import io.holdfast.ingress.http.ServerMetrics;
import io.holdfast.node.cluster.ClusterPart;
import io.holdfast.node.cluster.MissingSettingsGuard;
import io.holdfast.node.cluster.SettingsCatchUp;
import io.holdfast.node.config.ClusterConfig;
import io.holdfast.node.config.SeataConfig;
import io.holdfast.node.config.ServerConfig;
import io.holdfast.node.data.RestoreMarker;
import io.holdfast.node.engine.RunningEngine;
import io.holdfast.node.seata.CopyGuard;
import io.holdfast.node.seata.RestoreGuard;
import io.holdfast.node.seata.SeataParticipants;
import io.holdfast.node.seata.SeataServer;
import io.holdfast.runtime.DataDirectory;
import io.holdfast.runtime.call.TraceContext;
import io.holdfast.runtime.process.StopSignal;
import io.holdfast.runtime.process.Version;
import io.holdfast.runtime.trace.Tracing;
import java.io.PrintWriter;
import java.net.URI;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the roles of a server in their order, runs until it is stopped, and closes them in the reverse order. */
final class Node {

    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    private final ServerConfig settings;
    private final Supplier<ServerConfig> reread;
    private final EngineStarter engine;
    private final Class<?> main;

    /** The engine has failed while the server ran. */
    static final class EngineFailedException extends RuntimeException {

        EngineFailedException(String failure) {
            super("the engine failed: " + failure);
        }
    }

    /** The cluster uses settings, but this node has no source for them. */
    static final class MissingSettingsException extends RuntimeException {

        MissingSettingsException(String message) {
            super(message);
        }
    }

    /**
     * @param reread loads the configuration again, on SIGHUP
     * @param main   has the command {@code worker}
     */
    Node(ServerConfig settings, Supplier<ServerConfig> reread, EngineStarter engine, Class<?> main) {
        this.settings = settings;
        this.reread = reread;
        this.engine = engine;
        this.main = main;
    }

    /** @param out receives the addresses once the server is ready */
    void run(PrintWriter out) throws Exception {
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
                    Watch watch = new Watch(
                            new Watch.Sources(running::figures, metrics::refused, server.httpPort()::crowded,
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
                    readAgain(server);
                });
                try (SeataServer seata = openSeata(settings, server, running, restores, resources, tracing, metrics)) {
                    if (seata != null) {
                        server.monitorSeata(seata::applicationsWithoutAgent);
                    }
                    announce(server, out);
                    watch.start();
                    branches.start(() -> running.figures().thenApply(figures -> figures.calls().branchBacklog()));
                    discovery.register(server::hasLeader);

                    if (scaling != null) {
                        scaling.start();
                    }
                    var unused = missingSettings.refusal().thenRun(stop::tell);
                    runUntilStopped(stop, server, running, discovery, seata);
                    if (missingSettings.refusal().isDone()) {
                        throw new MissingSettingsException(missingSettings.refusal().join());
                    }
                }
            }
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

    private void announce(HttpServer server, PrintWriter out) {
        out.println("holdfast " + Version.CURRENT + " listening on " + server.url() + " data="
                + settings.data().toAbsolutePath().normalize());
        if (settings.console().isEnabled()) {
            out.println("console: " + server.httpPort().consoleUrl());
        }
        if (settings.seata() != null) {
            out.println("seata: " + settings.seata().advertised());
        }
        out.flush();
    }

    /** Reads replaced tokens and certificates. */
    private void readAgain(HttpServer server) {
        try {
            ServerConfig now = reread.get();
            server.renew(now);
            LOG.info("SIGHUP: reloaded tokens and certificates");
            if (!settings.differsInSecretsOnly(now)) {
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
    private static void runUntilStopped(StopSignal stop, HttpServer server, RunningEngine running, Discovery discovery,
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
            // Logged now, because closing may hang on the same disk.
            LOG.atError().addKeyValue("why", failure).log("the engine failed");
            throw new EngineFailedException(failure);
        }
        discovery.deregister();
        if (seata != null) {
            seata.deregister();
        }
        server.handOver(running);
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
}
