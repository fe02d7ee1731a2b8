package io.holdfast.examples.demo;

import io.holdfast.components.FreePort;
import io.holdfast.components.MissingProgramException;
import io.holdfast.examples.coupon.CouponService;
import io.holdfast.examples.judge.Evidence;
import io.holdfast.examples.participant.MallService;
import io.holdfast.examples.process.ChildProcess;
import io.holdfast.examples.process.JavaProcess;
import io.holdfast.examples.process.MissingMeansException;
import io.holdfast.examples.process.PythonProgram;
import io.holdfast.examples.process.WorkDirectory;
import io.holdfast.examples.rest.Credentials;
import io.holdfast.examples.tenant.SqlUsers;
import io.holdfast.examples.tenant.Tenant;
import io.holdfast.examples.tenant.TenantTokens;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All processes of a run, started and ready.
 *
 * @param services    the URLs of the participants
 * @param gateway     receives the orders of the clients
 * @param coordinator the Holdfast server
 * @param workers     make the coordinator's calls, if there are any
 * @param evidence    the data that the judge checks
 * @param move        moves the orders from an old engine; null without a move
 * @param tokens      null without tenants
 * @param backends    the databases of the services
 * @param settingsFile the run-time settings of the coordinator; exists only with tenants or {@code --keep}
 */
record Stage(Map<MallService, URI> services, Gateway gateway, Coordinator coordinator, Workers workers,
        Evidence evidence, @Nullable Mover move, @Nullable TenantTokens tokens, Backends backends,
        Path settingsFile) {
    private static final Duration START_WAIT = Duration.ofSeconds(60);
    /** The services are not measured: they are small and start quickly. */
    private static final List<String> SERVICE_JVM_FLAGS = List.of("--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx192m",
            // A process without memory is half dead: its socket is open, but it does not answer.
            "-XX:+ExitOnOutOfMemoryError",
            "-Dlogback.configurationFile=io/holdfast/examples/logback-service.xml");
    private static final List<String> ALL_SERVICES_JVM_FLAGS = Stream
            .concat(SERVICE_JVM_FLAGS.stream(), Stream.of("-Xmx512m"))
            .toList();
    /** The gateway keeps a connection for each waiting client: thousands at 300 orders per second without a coordinator. */
    private static final List<String> GATEWAY_JVM_FLAGS = Stream
            .concat(SERVICE_JVM_FLAGS.stream(), Stream.of("-Xmx512m"))
            .toList();

    /**
     * Starts everything but does not wait for the coordinator. All started processes belong to the directory and end with it, also after a
     * failure.
     */
    static Stage start(DemoSettings settings, WorkDirectory directory, String coordinatorMainClass)
            throws IOException, SQLException, MissingMeansException, InterruptedException {
        Path settingsFile = new TenantTokens(directory.directory()).settingsFile();
        TenantTokens tokens = null;
        List<String> serverOptions = List.of();
        List<String> workerOptions = List.of();
        if (settings.tenants() > 0) {
            tokens = new TenantTokens(directory.directory());
            tokens.declare(Tenant.first(settings.tenants()));
            serverOptions = List.of("--token-file", tokens.adminFile().toString(), "--settings",
                    settingsFile.toString());
            workerOptions = List.of("--token-file", tokens.workerFile().toString());
        } else if (settings.keep()) {
            serverOptions = List.of("--settings", Files.writeString(settingsFile, "version: 1\n").toString());
        }
        Coordinator coordinator = Coordinator.start(directory, coordinatorMainClass, settings.nodes(),
                workerConfig(settings), serverOptions);
        Workers workers = Workers.start(directory, coordinatorMainClass, settings.workers(), coordinator.urls(),
                workerOptions);
        Backends backends = Backends.create(settings, directory);
        List<String> callerArguments = callerArguments(coordinator.urls(), tokens);
        Map<MallService, URI> services = startServices(settings, backends, callerArguments, directory);
        Mover move = settings.move()
                ? Mover.start(settings, directory, coordinatorMainClass, backends.url(MallService.ORDER),
                        coordinator.urls().getFirst())
                : null;
        List<String> gatewayArguments = gatewayArguments(settings, callerArguments, services);
        if (move != null) {
            gatewayArguments.addAll(List.of("--journal", move.journal(), "--old", move.old().toString()));
        }
        Gateway gateway = Gateway.start(directory, GATEWAY_JVM_FLAGS, gatewayArguments);
        return new Stage(services, gateway, coordinator, workers, new Evidence(backends.url(MallService.ORDER),
                backends.url(MallService.PAY), backends.url(MallService.STOCK), backends.url(MallService.COUPON),
                backends.redisPort(), directory.resolve("journal.jsonl")), move, tokens, backends, settingsFile);
    }

    private static String workerConfig(DemoSettings settings) {
        if (settings.workers() > 0) {
            return "workers:\n  required: true\n";
        }
        return settings.localWorkers() == 0
                ? ""
                : "workers:\n  local: {min: 1, max: " + settings.localWorkers() + "}\n";
    }

    URI consoleUrl() {
        return coordinator.urls().getFirst().resolve("/console/");
    }

    /** The credentials with which the demo observes the coordinator. */
    Credentials administrator() {
        return tokens == null ? Credentials.NONE : Credentials.bearer(tokens.admin());
    }

    /** The arguments of the processes that begin transactions. */
    private static List<String> callerArguments(List<URI> nodes, @Nullable TenantTokens tokens) {
        String urls = nodes.stream().map(URI::toString).collect(Collectors.joining(","));
        return tokens == null
                ? List.of("--coordinator", urls)
                : List.of("--coordinator", urls, "--tokens", tokens.directory().toString());
    }

    /** Starts the services in parallel, and waits for all of them. */
    private static Map<MallService, URI> startServices(DemoSettings settings, Backends backends,
            List<String> callerArguments,
            WorkDirectory directory) throws IOException, MissingMeansException, InterruptedException {
        Map<MallService, URI> urls = new EnumMap<>(MallService.class);
        List<String> together = new ArrayList<>();
        Map<Integer, ChildProcess> alone = new HashMap<>();
        List<Integer> ports = new ArrayList<>();
        for (MallService service : MallService.values()) {
            int port = FreePort.choose();
            List<String> arguments = arguments(settings, service, backends, directory);
            arguments.addAll(List.of("--port", Integer.toString(port)));
            urls.put(service, URI.create("http://127.0.0.1:" + port));
            if (service == MallService.STOCK) {
                arguments.addAll(callerArguments);
                arguments.add("--url=" + urls.get(service));
            }
            boolean isInPython = settings.components() == Components.REAL && service == MallService.COUPON;
            // Of services in one process only this one watches: another one would end the process before everything is cleared up.
            if (isInPython || settings.separate() || service == MallService.ORDER) {
                arguments.addAll(parent());
            }
            if (isInPython) {
                alone.put(port, startInPython(arguments, directory));
            } else if (settings.separate()) {
                alone.put(port, new JavaProcess(AllServices.nameOf(service), SERVICE_JVM_FLAGS,
                        AllServices.command(service).getClass().getName(), arguments).start(directory));
            } else {
                together.add(AllServices.nameOf(service));
                together.addAll(arguments);
                ports.add(port);
            }
        }
        if (!together.isEmpty()) {
            ChildProcess services = new JavaProcess("services", ALL_SERVICES_JVM_FLAGS, AllServices.class.getName(),
                    together).start(directory);
            ports.forEach(port -> alone.put(port, services));
        }
        for (Map.Entry<Integer, ChildProcess> process : alone.entrySet()) {
            process.getValue().awaitListening(process.getKey(), START_WAIT);
        }
        return urls;
    }

    private static List<String> arguments(DemoSettings settings, MallService service, Backends backends,
            WorkDirectory directory) {
        List<String> arguments = new ArrayList<>(runArguments(settings));
        arguments.addAll(settings.tenants() == 0
                ? List.of("--jdbc-url", backends.url(service))
                : List.of("--per-tenant", "--jdbc-url", SqlUsers.login(backends.url(service), SqlUsers.POOL)));
        if (service == MallService.STOCK && backends.redisPort() != null) {
            arguments.addAll(List.of("--redis-port", backends.redisPort().toString()));
        }
        if (service == MallService.ORDER) {
            arguments.addAll(List.of("--clear-up", directory.directory().toString()));
        }
        return arguments;
    }

    private static ChildProcess startInPython(List<String> arguments, WorkDirectory directory)
            throws IOException, MissingMeansException, InterruptedException {
        try {
            return PythonProgram.start("coupon-service", CouponService.class, List.of("coupon_service.py", "faults.py"),
                    "psycopg2", arguments, directory);
        } catch (MissingProgramException e) {
            throw new MissingMeansException(e);
        }
    }

    private static List<String> gatewayArguments(DemoSettings settings, List<String> callerArguments,
            Map<MallService, URI> services) {
        List<String> arguments = new ArrayList<>(runArguments(settings));
        arguments.addAll(parent());
        arguments.addAll(callerArguments);
        services.forEach((service, url) -> arguments.addAll(List.of("--service", service.name() + "=" + url)));
        return arguments;
    }

    /** The process ends when this one has ended. */
    private static List<String> parent() {
        return List.of("--parent", Long.toString(ProcessHandle.current().pid()));
    }

    private static List<String> runArguments(DemoSettings settings) {
        return List.of("--faults", settings.faults() ? "on" : "off", "--seed", Long.toString(settings.seed()),
                "--planned-orders", Integer.toString(settings.orders()), "--plant", settings.plant().name());
    }
}
