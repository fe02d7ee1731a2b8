package io.holdfast.examples.demo;

import io.holdfast.components.ChildProcess;
import io.holdfast.components.FreePort;
import io.holdfast.components.HoldfastServer;
import io.holdfast.components.MissingProgramException;
import io.holdfast.components.Python;
import io.holdfast.components.WorkDirectory;
import io.holdfast.examples.coupon.CouponService;
import io.holdfast.examples.participant.MallService;
import io.holdfast.examples.process.ShopConfig;
import io.holdfast.examples.tenant.Tenant;
import io.holdfast.examples.tenant.TenantTokens;
import io.holdfast.examples.verifier.Evidence;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * All processes of a run.
 *
 * @param config   the addresses of the coordinator, the gateway and the services
 * @param nodes    the coordinator
 * @param workers  make the coordinator's calls, if there are any
 * @param backends the databases of the services
 * @param move     moves the orders from an old engine; null without a migration
 */
record RunningShop(ShopConfig config, List<HoldfastServer> nodes, List<ChildProcess> workers, ChildProcess gateway,
        Backends backends, @Nullable MigrationDriver move) {

    private static final List<String> PYTHON_FILES = List.of("coupon_service.py", "faults.py");

    /** Starts everything and waits until it listens. All processes end with the directory, also after a failure. */
    static RunningShop start(DemoSettings settings, WorkDirectory directory)
            throws IOException, SQLException, MissingProgramException, InterruptedException {
        TenantTokens tokens = new TenantTokens(directory.directory());
        List<HoldfastServer> nodes = startCoordinator(settings, directory, tokens);
        List<URI> urls = nodes.stream().map(HoldfastServer::url).toList();
        List<ChildProcess> workers = new ArrayList<>();
        for (int i = 1; i <= settings.workers(); i++) {
            List<String> arguments = new ArrayList<>(List.of("worker", "--name", "worker-" + i, "--server",
                    urls.stream().map(URI::getAuthority).collect(Collectors.joining(","))));
            if (settings.tenants() > 0) {
                arguments.add("--token-file=" + tokens.workerFile());
            }
            workers.add(Jvms.WORKER.start(directory, "worker-" + i, arguments));
        }
        Backends backends = Backends.create(settings, directory);
        MigrationDriver move = settings.move()
                ? MigrationDriver.start(settings, directory, backends.url(MallService.ORDER), urls.getFirst())
                : null;
        ShopConfig config = config(settings, directory, urls, backends, move == null ? null : move.old());
        List<ChildProcess> starting = new ArrayList<>(List.of(config.start(directory, "services", Jvms.SERVICES)));
        if (settings.components() == Components.REAL) {
            starting.add(startCouponsInPython(config, backends, directory));
        }
        ChildProcess gateway = config.start(directory, "gateway", Jvms.GATEWAY);
        starting.add(gateway);
        for (ChildProcess process : starting) {
            process.awaitOutput(ShopConfig.READY);
        }
        return new RunningShop(config, nodes, workers, gateway, backends, move);
    }

    private static List<HoldfastServer> startCoordinator(DemoSettings settings, WorkDirectory directory,
            TenantTokens tokens) throws IOException {
        List<String> config = new ArrayList<>(List.of("listen: 127.0.0.1"));
        if (settings.workers() > 0) {
            config.add("workers:\n  required: true");
        } else if (settings.localWorkers() > 0) {
            config.add("workers:\n  local: {min: 1, max: " + settings.localWorkers() + "}");
        }
        List<String> arguments = List.of();
        if (settings.tenants() > 0) {
            tokens.declare(Tenant.first(settings.tenants()));
            arguments = List.of("--token-file=" + tokens.adminFile(), "--settings=" + tokens.settingsFile());
        } else if (settings.keep()) {
            arguments = List.of("--settings=" + Files.writeString(tokens.settingsFile(), "version: 1\n"));
        }
        HoldfastServer.Options options = new HoldfastServer.Options(Jvms.SERVER, config, arguments);
        return settings.nodes() == 1
                ? List.of(HoldfastServer.start(directory, "coordinator", options))
                : HoldfastServer.startCluster(directory, "coordinator", options, settings.nodes());
    }

    private static ShopConfig config(DemoSettings settings, WorkDirectory directory, List<URI> coordinator,
            Backends backends, @Nullable URI oldEngine) throws IOException {
        Map<MallService, URI> services = new EnumMap<>(MallService.class);
        for (MallService service : MallService.values()) {
            services.put(service, freeUrl());
        }
        Map<MallService, String> inJava = new EnumMap<>(backends.urls());
        if (settings.components() == Components.REAL) {
            inJava.remove(MallService.COUPON);
        }
        return new ShopConfig(ProcessHandle.current().pid(), directory.directory(), settings.seed(), settings.orders(),
                settings.faults(), settings.plant(), settings.tenants() > 0, coordinator, freeUrl(), services, inJava,
                backends.redisPort(), oldEngine);
    }

    private static URI freeUrl() throws IOException {
        return URI.create("http://127.0.0.1:" + FreePort.choose());
    }

    private static ChildProcess startCouponsInPython(ShopConfig config, Backends backends, WorkDirectory directory)
            throws IOException, MissingProgramException, InterruptedException {
        for (String file : PYTHON_FILES) {
            try (InputStream source = Objects.requireNonNull(CouponService.class.getResourceAsStream(file), file)) {
                Files.copy(source, directory.resolve(file));
            }
        }
        return ChildProcess.start(directory, "coupon-service", Python.with("psycopg2").process(
                directory.resolve(PYTHON_FILES.getFirst()).toString(), "--jdbc-url=" + backends.url(MallService.COUPON),
                "--port=" + config.service(MallService.COUPON).getPort(), "--parent=" + config.parentPid(),
                "--faults=" + (config.faults() ? "on" : "off"), "--seed=" + config.seed(),
                "--planned-orders=" + config.plannedOrders()));
    }

    /** Throws with the end of its output if a node or the gateway has ended by itself. */
    void requireAlive() throws IOException {
        for (HoldfastServer node : nodes) {
            node.process().requireAlive();
        }
        gateway.requireAlive();
    }

    Evidence evidence() {
        return new Evidence(backends.url(MallService.ORDER), backends.url(MallService.PAY),
                backends.url(MallService.STOCK),
                backends.url(MallService.COUPON), backends.redisPort(), config.directory().resolve("journal.jsonl"));
    }

    /** The token files exist only with tenants, and the settings file only with tenants or {@code --keep}. */
    TenantTokens tokens() {
        return new TenantTokens(config.directory());
    }

    URI serverUrl() {
        return nodes.getFirst().url();
    }

    URI consoleUrl() {
        return serverUrl().resolve("/console/");
    }
}
