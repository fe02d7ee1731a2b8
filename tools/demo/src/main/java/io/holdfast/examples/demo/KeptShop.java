package io.holdfast.examples.demo;

import com.linecorp.armeria.server.Server;
import io.holdfast.examples.journal.JournalWriter;
import io.holdfast.examples.judge.Findings;
import io.holdfast.examples.judge.Judge;
import io.holdfast.examples.judge.SchemaIsolation;
import io.holdfast.examples.load.GatewayClient;
import io.holdfast.examples.load.ManualLoad;
import io.holdfast.examples.participant.MallService;
import io.holdfast.examples.participant.NumberControl;
import io.holdfast.examples.rest.RestClient;
import io.holdfast.examples.tenant.Tenant;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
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
    private final Stage stage;
    private final HttpClient http;
    private final RestClient coordinator;
    private final PrintWriter out;
    private final NumberControl rate = new NumberControl("orders per second", DemoSettings.MOST_RATE);

    KeptShop(DemoSettings settings, Stage stage, HttpClient http, RestClient coordinator, PrintWriter out) {
        this.settings = settings;
        this.stage = stage;
        this.http = http;
        this.coordinator = coordinator;
        this.out = out;
    }

    /** Runs until the process is stopped. */
    void run() throws IOException, SQLException, InterruptedException {
        try (Server controls = Server.builder().http(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .service("/rate", rate).build();
                GatewayClient gateway = new GatewayClient(stage.gateway().url());
                JournalWriter journal = new JournalWriter(stage.evidence().journal());
                ManualLoad load = new ManualLoad(settings.market(), gateway, journal)) {
            controls.start().join();
            StuckOrder order = new StuckOrder(settings.market(), stage, http, coordinator);
            order.place(load);
            out.println();
            out.println(order.instructions());
            out.println("console  " + stage.consoleUrl());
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
            stage.coordinator().requireAlive();
            stage.gateway().requireAlive();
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
        for (URI service : stage.services().values()) {
            new FaultTotals(http).awaitDelivered(service, DELIVERY_TIMEOUT);
        }
        Findings findings = Judge.judge(stage.evidence(), settings.tenants());
        List<String> failures = new ArrayList<>(findings.brokenPromises());
        if (settings.tenants() > 0) {
            failures.addAll(SchemaIsolation.measure(stage.evidence(), Tenant.first(settings.tenants()))
                    .failures(settings.tenants()));
        }
        failures.forEach(failure -> out.println("FAILED   " + failure));
        out.println("recheck  " + (failures.isEmpty() ? "ok" : "failed") + ": " + findings.orders().placed()
                + " orders placed, " + findings.orders().confirmed() + " confirmed, none unfinished");
    }

    private Path writeVariables(int controlPort) throws IOException {
        Path file = Path.of(settings.report().toAbsolutePath().normalize() + ".env");
        file.toFile().deleteOnExit();
        return Files.write(file, List.of("server=" + stage.coordinator().urls().getFirst(),
                "pay=" + stage.services().get(MallService.PAY), "load=http://127.0.0.1:" + controlPort,
                "settings=" + quote(stage.settingsFile())));
    }

    /** Quotes a path for a POSIX shell. */
    static String quote(Path path) {
        return "'" + path.toString().replace("'", "'\\''") + "'";
    }
}
