package io.holdfast.cli.worker;

import io.holdfast.admission.address.AddressGuard;
import io.holdfast.admission.address.AllowList;
import io.holdfast.admission.address.NameResolver;
import io.holdfast.cli.client.BaseCommand;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.ServersOptions;
import io.holdfast.config.ConfigException;
import io.holdfast.delivery.participant.HttpParticipants;
import io.holdfast.delivery.worker.Worker;
import io.holdfast.discovery.Discovery;
import io.holdfast.discovery.DiscoveryConfig;
import io.holdfast.discovery.DiscoveryOptions;
import io.holdfast.runtime.process.StandardStreams;
import io.holdfast.runtime.process.StopSignal;
import io.holdfast.runtime.process.Version;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.URI;
import java.util.List;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs a worker until it is stopped. Exit codes: 0 stopped, 1 it could not run, 2 usage. */
@Command(name = "worker", description = "Runs a worker that calls participants on behalf of the coordinator.")
public final class WorkerCommand extends BaseCommand {

    /** How long a stopping worker waits to report its results after its calls have ended or timed out. */
    public static final int DRAIN_MILLIS = 20_000;

    private static final Logger LOG = LoggerFactory.getLogger(WorkerCommand.class);
    private static final int MOST_SLOTS = 4_096;

    @Mixin
    private ServersOptions servers = new ServersOptions();

    @Mixin
    private DiscoveryOptions registry = new DiscoveryOptions();

    @Option(names = "--name", paramLabel = "NAME", description = "Name of the worker in logs and lists (default: worker-PID).")
    private String name = "worker-" + ProcessHandle.current().pid();

    @Option(names = "--slots", paramLabel = "N", defaultValue = "256", description = "Maximum number of concurrent calls (default: ${DEFAULT-VALUE}).")
    private int slots = 256;

    @Option(names = "--allow", paramLabel = "HOST-OR-CIDR", split = ",", description = "Hosts and networks of the participants that may be called (default: loopback).")
    private List<String> allow = AllowList.LOOPBACK;

    @Option(names = "--parent", hidden = true, paramLabel = "PID", description = "Exits when the parent process exits.")
    private @Nullable Long parentPid;

    @Override
    public Integer call() throws InterruptedException, ClientException {
        StandardStreams.neverBlock();
        requireRange("--slots", slots, 1, MOST_SLOTS);
        if (!name.matches("[!-~]{1,64}")) {
            throw usage("--name: expected 1 to 64 visible ASCII characters");
        }
        AllowList allowed;
        DiscoveryConfig discoveryConfig;
        try {
            allowed = AllowList.parse(allow);
            discoveryConfig = registry.config(null);
        } catch (IllegalArgumentException | ConfigException e) {
            throw usage(e.getMessage());
        }
        List<URI> nodes = servers.uris();
        RenewedToken token = new RenewedToken(servers::token);
        X509TrustManager trust = servers.trust();
        try (StopSignal stop = new StopSignal();
                Discovery discovery = new Discovery(discoveryConfig);
                AddressGuard guard = new AddressGuard(allowed, NameResolver.SYSTEM, discovery);
                HttpParticipants participants = new HttpParticipants(guard, new SimpleMeterRegistry());
                Worker worker = new Worker(name, nodes, token, trust, slots, participants)) {
            if (parentPid != null) {
                endWith(parentPid, stop);
            }
            worker.start();
            out().println("holdfast " + Version.CURRENT + " worker " + name + " for " + nodes);
            stop.await();
            LOG.info("stopping: no new calls are accepted");
            int left = worker.drain(DRAIN_MILLIS);
            if (left > 0) {
                LOG.atWarn().addKeyValue("calls", left).log("shutdown timed out with calls still in progress");
            }
            return 0;
        }
    }

    /** A worker whose parent is already another process has lost its original parent. */
    private static void endWith(long parentPid, StopSignal stop) {
        ProcessHandle parent = ProcessHandle.current().parent().orElse(null);
        if (parent == null || parent.pid() != parentPid) {
            stop.tell();
        } else {
            var unused = parent.onExit().thenRun(stop::tell);
        }
    }
}
