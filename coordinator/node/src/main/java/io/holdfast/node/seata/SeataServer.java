package io.holdfast.node.seata;

import io.holdfast.auth.Principal;
import io.holdfast.auth.Role;
import io.holdfast.discovery.ExclusiveRegistration;
import io.holdfast.engine.Coordinator;
import io.holdfast.node.cluster.ClusterPart;
import io.holdfast.node.config.SeataConfig;
import io.holdfast.node.config.ServerConfig;
import io.holdfast.runtime.process.OpenFiles;
import io.holdfast.seata.Cluster;
import io.holdfast.seata.SeataService;
import io.holdfast.seata.session.Listener;
import io.holdfast.seata.translation.MachineRecovery;
import io.holdfast.seata.translation.PhaseTwo;
import io.holdfast.seata.translation.Translator;
import io.micrometer.core.instrument.MeterRegistry;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.SortedSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The life cycle of the port for Seata's clients. One thread starts, drains and closes it. */
public final class SeataServer implements AutoCloseable {

    private static final Pattern SERVICE_NAME = Pattern.compile("[A-Za-z0-9_.-]{1,64}");
    /** For an application whose id is no valid name. */
    private static final String OTHER_SERVICE = "seata";
    /** A connection without a pause in its requests would otherwise outlast the drain. */
    private static final long REFUSE_BEGINS_AFTER_MILLIS = 1_000;
    private static final long UNDO_LOG_DELAY_MINUTES = 3;
    private static final long UNDO_LOG_PERIOD_MINUTES = TimeUnit.DAYS.toMinutes(1);

    private final int drainMillis;
    private final @Nullable RelayClient relay;
    private final @Nullable ExclusiveRegistration registration;
    private final SeataService service;
    private final Listener listener;
    private final ScheduledExecutorService scheduler = Executors
            .newScheduledThreadPool(2, Thread.ofPlatform().name("holdfast-seata-checks").daemon().factory());

    /**
     * The parts of the server that the port uses.
     *
     * @param engine       without access checks
     * @param coordinators the coordinator for a caller, with its flow rules and tracing
     */
    public record Host(Coordinator engine, RestoreGuard restores,
            Function<Principal, Coordinator> coordinators, @Nullable ClusterPart cluster,
            SeataParticipants participants, RelayEndpoints endpoints, MeterRegistry registry) {}

    /**
     * Opens the port.
     *
     * @throws IllegalStateException if it cannot be bound
     */
    public SeataServer(ServerConfig server, SeataConfig config, Host host) {
        InstantSource clock = InstantSource.system();
        drainMillis = server.drainMillis();
        relay = host.cluster() == null ? null : new RelayClient(host.cluster(), server.token());
        Cluster cluster = relay == null ? Cluster.NONE : relay;
        ClusterPart node = host.cluster();
        Supplier<String> coordinatorId = () -> node == null ? config.advertised() : node.group().get().toString();
        registration = config.registry() == null
                ? null
                : new ExclusiveRegistration(config.registry(), coordinatorId);
        PredecessorWatch predecessors = new PredecessorWatch(config.predecessors());
        predecessors.check();
        RestoreGuard restores = host.restores();
        Translator translator = new Translator(application -> host.coordinators().apply(principal(application)),
                config.translation(), () -> otherCoordinator(predecessors), restores::isSuspended, clock,
                host.registry());
        service = new SeataService(config.advertised(), cluster, translator, host.participants()::reachable, clock,
                host.registry());
        host.participants()
                .start(new PhaseTwo(service::deliver, clock), new MachineRecovery(service::deliver, host.engine()),
                        restores);
        host.endpoints().start(service);
        listener = new Listener(new InetSocketAddress(server.listenAddress(), config.port()),
                address -> address.isLoopbackAddress() || server.trusted().contains(address),
                OpenFiles.ofThisProcess().connections() / 2, service.connections(), service, host.registry());
        var unused = scheduler.scheduleWithFixedDelay(predecessors::check, 1, 1, TimeUnit.SECONDS);
        unused = scheduler.scheduleWithFixedDelay(
                () -> UndoLogRetention.run(host.engine(), restores, service.connections(), clock),
                UNDO_LOG_DELAY_MINUTES,
                UNDO_LOG_PERIOD_MINUTES, TimeUnit.MINUTES);
        unused = scheduler.scheduleWithFixedDelay(restores::check, 0, 1, TimeUnit.SECONDS);
        if (registration != null) {
            registration.start(() -> cluster.leader() != null);
        }
    }

    private String otherCoordinator(PredecessorWatch predecessors) {
        String running = predecessors.running();
        return running.isEmpty() && registration != null ? registration.otherInstance() : running;
    }

    /** The name selects flow rules. It grants nothing, because any client can claim it. */
    private static Principal principal(String application) {
        boolean isValid = SERVICE_NAME.matcher(application).matches()
                && !Principal.RESERVED_NAMES.contains(application);
        return Principal.of(isValid ? application : OTHER_SERVICE, Role.SERVICE);
    }

    /** The Java applications that are connected to this node without the agent. */
    public SortedSet<String> applicationsWithoutAgent() {
        return service.connections().applicationsWithoutAgent();
    }

    /** Leaves the service registry, and waits briefly for clients to notice. */
    public void deregister() {
        if (registration != null) {
            registration.close();
        }
    }

    /** Completes the requests in progress, and closes the connections. */
    public void drain() throws InterruptedException {
        var unused = scheduler.schedule(service::refuseBegins, REFUSE_BEGINS_AFTER_MILLIS, TimeUnit.MILLISECONDS);
        listener.drain(Duration.ofMillis(drainMillis));
    }

    @Override
    public void close() {
        deregister();
        scheduler.shutdownNow();
        listener.close();
        if (relay != null) {
            relay.close();
        }
    }
}
