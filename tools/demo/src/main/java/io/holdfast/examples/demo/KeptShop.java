package io.holdfast.examples.demo;

import com.linecorp.armeria.server.Server;
import io.holdfast.examples.journal.JournalWriter;
import io.holdfast.examples.load.GatewayClient;
import io.holdfast.examples.load.ManualLoad;
import io.holdfast.examples.participant.MallService;
import io.holdfast.examples.participant.NumberControl;
import io.holdfast.examples.rest.RestClient;
import io.holdfast.examples.tenant.Tenant;
import io.holdfast.examples.verifier.Findings;
import io.holdfast.examples.verifier.SchemaIsolation;
import io.holdfast.examples.verifier.Verifier;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The shop after a run with {@code --keep}. It places orders on request, and verifies the databases whenever it becomes idle. */
final class KeptShop {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final Duration DELIVERY_TIMEOUT = Duration.ofSeconds(60);

    private final DemoSettings settings;
    private final RunningShop shop;
    private final RestClient coordinator;
    private final PrintWriter out;
    private final NumberControl rate = new NumberControl("orders per second", DemoSettings.MOST_RATE);

    KeptShop(DemoSettings settings, RunningShop shop, RestClient coordinator, PrintWriter out) {
        this.settings = settings;
        this.shop = shop;
        this.coordinator = coordinator;
        this.out = out;
    }

    /** Runs until the process is stopped. */
    void run() throws IOException, SQLException, InterruptedException {
        try (Server controls = Server.builder().http(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .service("/rate", rate).build();
                GatewayClient gateway = new GatewayClient(shop.config().gateway());
                JournalWriter journal = new JournalWriter(shop.evidence().journal());
                ManualLoad load = new ManualLoad(settings.market(), gateway, journal)) {
            controls.start().join();
            StuckOrder order = new StuckOrder(settings.market(), shop, coordinator);
            order.place(load);
            out.println();
            out.println(order.instructions());
            out.println("console  " + shop.consoleUrl());
            out.println("shell    . " + quote(writeVariables(controls.activeLocalPort())));
            out.println("The shop keeps running. Press Ctrl-C to stop it and delete its data.");
            out.flush();
            serve(load);
        }
    }

    /** Placing and verifying share one thread, so that no order changes the databases while they are read. */
    private void serve(ManualLoad load) throws IOException, SQLException, InterruptedException {
        boolean isVerified = false;
        while (true) {
            shop.requireAlive();
            if (rate.value() > 0 && !load.isExhausted()) {
                isVerified = false;
                load.placeForOneSecond(rate.value());
                if (load.isExhausted()) {
                    out.println("The load has stopped at its limit of " + ManualLoad.MAX_ORDERS + " orders.");
                }
            } else if (!isVerified && load.isIdle() && coordinator.unfinishedCount().orElse(1) == 0) {
                verify();
                isVerified = true;
            } else {
                Thread.sleep(POLL_INTERVAL);
            }
            out.flush();
        }
    }

    private void verify() throws IOException, SQLException, InterruptedException {
        for (URI service : shop.config().services().values()) {
            new FaultTotals().awaitDelivered(service, DELIVERY_TIMEOUT);
        }
        Findings findings = Verifier.verify(shop.evidence(), settings.tenants());
        List<String> failures = new ArrayList<>(findings.violations());
        if (settings.tenants() > 0) {
            failures.addAll(SchemaIsolation.measure(shop.evidence(), Tenant.first(settings.tenants()))
                    .failures(settings.tenants()));
        }
        failures.forEach(failure -> out.println("FAILED   " + failure));
        out.println("recheck  " + (failures.isEmpty() ? "ok" : "failed") + ": " + findings.orders().placed()
                + " orders placed, " + findings.orders().confirmed() + " confirmed, none unfinished");
    }

    private Path writeVariables(int controlPort) throws IOException {
        Path file = Path.of(settings.report().toAbsolutePath().normalize() + ".env");
        file.toFile().deleteOnExit();
        return Files.write(file, List.of("server=" + shop.serverUrl(),
                "pay=" + shop.config().service(MallService.PAY), "load=http://127.0.0.1:" + controlPort,
                "settings=" + quote(shop.tokens().settingsFile())));
    }

    /** Quotes a path for a POSIX shell. */
    static String quote(Path path) {
        return "'" + path.toString().replace("'", "'\\''") + "'";
    }
}
